# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# lvs-agent in a container: docs/install.md. BASE is any Debian or Ubuntu with Python 3.9 or newer.
ARG BASE=docker.io/library/debian:12-slim

FROM ${BASE} AS runtime
RUN apt-get -q update \
 && DEBIAN_FRONTEND=noninteractive apt-get -q -y install --no-install-recommends python3 iproute2 nftables libpcre2-8-0 \
 && rm -rf /var/lib/apt/lists/*

FROM runtime AS build
COPY . /source
RUN /source/tools/build-deb --out /packages

FROM runtime
COPY --from=build /packages /packages
RUN dpkg -i /packages/*.deb && rm -r /packages
# keepalived's dumps go to TMPDIR, and /run is writable also with a read-only root.
ENV TMPDIR=/run
VOLUME /var/lib/lvs-agent
# A warning is healthy. A critical problem, or an agent that does not respond, is not.
HEALTHCHECK --interval=10s --timeout=8s --start-period=30s CMD lvs-agent status --check; test $? -lt 2
ENTRYPOINT ["lvs-agent"]
CMD ["run", "-n", "-l", "-G"]
