# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# `make demo` and `make test` set up all they need by themselves. tests/tiers.yml says which tests each target runs.

export PATH := $(CURDIR)/.venv/bin:$(PATH)
PACKAGES = -p lvs_agent -p testrun -p ansible_collections.lvs.cluster.plugins
SCRIPTS = tools/build-deb tools/write-reference tools/write-monitoring tests/lab/hosts/lab tests/lab/hosts/web tools/release-check tests/lab/hosts/load
PYTHON_VERSION = $$(python -c 'import sysconfig; print(sysconfig.get_python_version())')
KERNEL_TESTS = $(patsubst %,tests/lab/%.py,ipvs/test_ipvs_kernel ipvs/test_ipvs_sync vrrp/test_vrrp_features vrrp/test_vrrp_vmac vrrp/test_vrrp_devices)

.PHONY: help demo probe test test-all soak unit coverage lint mypy collect sanity conformance parity differential interop bench fuzz storm announce connections drills monitoring plays pools safe floating firewalls versions chaos release-check docs deb setup lab-up lab-down lab-shell clean build/lvs-agent

## Getting started

help:                  # this list
	@awk -F':[^#]*# ' '/^## /{printf "%s%s\n", gap, substr($$0, 4); gap = "\n"} /^[a-z\/-]+:.*# /{printf "  make %-16s %s\n", $$1, $$2}' Makefile

demo:                  # a cluster of four virtual machines: set it up, kill a director, measure the gap
	@tools/setup demo
	@.venv-demo/bin/python tests/lab/demo.py

probe:                 # what this machine lacks for the tests; changes nothing
	@tools/probe hosts realtime history | sed '1i This machine cannot run every test:' | sed '2,$$s/^/  /'

setup:                 # packages, Python environments and disk images for the tests
	@tools/setup
	@python conftest.py >/dev/null  # the link by which benchmarks import the collection

## Before a commit

test: probe            # every subsystem in a few minutes; the last line is `N passed, 0 failed, 0 skipped`
	@tools/run-tests --tier quick

test-all: probe        # every test but those of make soak (hours); after an interruption or a failure, only what has not passed or has changed
	@if tools/probe uml >/dev/null; then tools/setup newkernel; fi
	@tools/run-tests --tier all --resume

soak: probe            # soaks, figures and the further cases of each subject (hours); it resumes like test-all
	@if tools/probe uml >/dev/null; then tools/setup newkernel; fi
	@tools/run-tests --tier soak --only --resume

unit:                  # the tests of make test that need no namespaces or virtual machines
	@tools/run-tests --tier quick unit scenarios

coverage:              # lines and branches that the tests of CI reach, in build/coverage; PARTS="unit vrrp" for some parts
	@tools/setup venv
	@rm -rf .cache/coverage && mkdir -p .cache/coverage
	-@COVERAGE_FILE=$(CURDIR)/.cache/coverage/.coverage COVERAGE_PROCESS_START=$(CURDIR)/pyproject.toml tools/run-tests --tier ci $(PARTS)
	@export COVERAGE_FILE=.cache/coverage/.coverage; coverage combine -q && coverage html -q -d build/coverage && coverage report

lint: mypy             # ruff, ansible-lint and the types
	ruff check . $(SCRIPTS)
	ruff format --check . $(SCRIPTS)
	python conftest.py && ansible-lint

mypy:                  # the types, strictly
	@tools/setup venv
	MYPYPATH=agent:tools:.ansible/collections mypy --strict $(PACKAGES)

collect:               # all test files can be imported by one pytest, which tools/run-tests does not try
	@tools/setup venv
	@pytest --collect-only -qq >.cache/collect.log 2>&1 || { tail -n 60 .cache/collect.log; exit 1; }

# The test `import` loads each file of module_utils anew. That is done once, with the Python on which it can fail first.
sanity:                # ansible-test with the newest and the oldest Python; release-check also takes those between
	@tools/setup venv pylint
	@command -v shellcheck >/dev/null || tools/setup sanity
	tools/ansible-test.sh sanity --python $(PYTHON_VERSION) --skip-test import --skip-test pylint
	VENV=$(CURDIR)/.venv-pylint tools/ansible-test.sh sanity --test pylint
	if tools/probe python3.9; then \
	  tools/ansible-test.sh sanity --python 3.9 --test compile --test import || exit; on_hosts="--exclude plugins/module_utils/"; \
	fi; tools/ansible-test.sh sanity --python $(PYTHON_VERSION) --test import $$on_hosts

## Comparisons and measurements

conformance: setup     # VRRP row by row: the agent, Debian's keepalived and FRR (tests/conformance/results.md)
	@tools/setup frr
	@cd tests && python -m conformance --speaker agent,keepalived,frr --format markdown

parity: setup          # what happens to a director, on Debian 12's and 13's keepalived and on the agent (tests/parity/results.md)
	@tools/setup trixie
	@cd tests && python -m parity --page parity/results.md $(ROWS)

differential: setup    # generated files and events, on keepalived and on the agent (tests/parity/search/README.md)
	@cd tests && python -m parity.search $(or $(SEEDS),0-199)

interop: setup         # our agent on one segment with keepalived, and with FRR (tests/lab/interop/*.md)
	@tools/setup frr
	@LVS_INTEROP=$(CURDIR)/tests/lab/interop/keepalived.md python -m pytest -q tests/lab/vrrp/test_vrrp_interop.py
	@LVS_INTEROP_FRR=$(CURDIR)/tests/lab/interop/frr.md python -m pytest -q tests/lab/interop/test_vrrp_frr.py

bench: setup           # beside keepalived and HAProxy on a quiet machine; renews tests/bench/results.md (over an hour); BENCH=--help
	@tools/setup newkernel
	@cd tests && python -m bench.report $(BENCH)

fuzz: setup            # a million mutated keepalived.conf: no traceback, nothing slow (hours)
	@PYTHONPATH=agent:$$(python conftest.py) python tests/unit/conf/mutate.py 1000000

storm: setup           # 10,000 checks fail at once, scripts hang, the log's disk is full: how late adverts get (1 minute)
	@python tests/bench/check_storm.py

## Long tests of one subject

drills:                # every drill of playbooks/drill.yml on lab hosts, beside tcpdump; its page in a browser (an hour)
	@tools/run-tests drills

monitoring:            # metrics and alert rules by promtool, dumps compared with keepalived's, the status page in a browser
	@tools/run-tests monitoring

connections:           # a thousand downloads while directors fail and return, by every method, beside keepalived (15 minutes)
	@tools/run-tests connections

announce:              # directors behind two routers: drained, killed, added, under load, with figures (5 minutes)
	@tools/run-tests announce

plays:                 # site.yml for every method and engine, the manual's pages, and reboots, on lab hosts (hours)
	@tools/run-tests hosts plays readme

pools:                 # a storm of failing checks, drains, alerts, each kind of reload beside keepalived, in guests (6 minutes)
	@tools/run-tests pools

safe:                  # bad changes, upgrades, rollbacks and undoing on lab hosts under load, with figures (hours)
	@tools/run-tests safe

floating:              # a floating address on lab hosts: HAProxy, PostgreSQL, an adopted pair (an hour)
	@tools/run-tests floating

firewalls:             # NAT, DR and TUN behind real firewalld and ufw; builds a kernel first
	@tools/run-tests firewalls

# Left out: no_accept on Debian's User Mode Linux 5.10, which is built without the nftables family inet.
versions: setup        # nft 0.9.8, BIRD 3, and tests of VRRP and IPVS on Linux 5.10 and the newest of Debian's backports
	@tools/setup oldkernel newkernel
	@tools/run-tests versions
	@LVS_LAB_KERNEL=old python -m pytest -q $(KERNEL_TESTS) tests/lab/ipvs/test_ipvs_commands.py \
	  -k 'not no_accept_drops'
	@LVS_LAB_KERNEL=new python -m pytest -q $(KERNEL_TESTS) tests/lab/ipvs/test_simulate.py tests/lab/vrrp/test_vrrp_vrf.py

chaos:                 # random faults on real directors in guests, judged by clients and the wire; CHAOS_SEED=1 CHAOS_ROUNDS=5
	@tools/run-tests chaos

## Hosts to experiment with

lab-up: setup          # the demo's hosts to play with: d1 d2 r1 r2
	@python tests/lab/hosts/lab up

lab-down:              # end the hosts of lab-up
	@python tests/lab/hosts/lab down

lab-shell:             # make lab-shell HOST=d1
	@python tests/lab/hosts/lab shell $(or $(HOST),$(error HOST=d1, d2, r1 or r2))

## Building and releasing

release-check: setup   # all that a release has to pass, with times: sanity on three cores, importer, molecule, ...
	@tools/release-check

docs:                  # the documentation site, in build/docs; warnings are errors
	@tools/setup venv
	@tools/docs

deb:                   # the Debian packages of the agent, in build/ (docs/install.md)
	@tools/build-deb

build/lvs-agent:       # a script that runs the agent from this checkout
	@tools/setup venv
	@mkdir -p build
	@printf '#!/bin/sh\ncase $$0 in keepalived|*/keepalived) set -- keepalived "$$@" ;; esac\nPYTHONPATH=%s exec %s -m lvs_agent "$$@"\n' \
	  "$$(python conftest.py --agent-path)" "$(CURDIR)/.venv/bin/python" > $@ && chmod 755 $@

clean:                 # remove what was built in the checkout
	-@python3 tests/lab/hosts/lab down 2>/dev/null
	rm -rf build .cache .ansible .mypy_cache .ruff_cache .hypothesis
