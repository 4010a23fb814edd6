---
# SPDX-License-Identifier: GPL-3.0-or-later
name: CI
"on": [push, pull_request]
permissions:
  contents: read
jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: debian:12
      options: --privileged --init --shm-size 4g  # the lab makes namespaces and boots User Mode Linux
    steps:
      - name: Install git and make
        run: apt-get -q update && apt-get -q -y install git make ca-certificates
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0  # the tests of upgrades check out earlier commits
      - name: Run the checks
        run: git config --global --add safe.directory "$PWD" && .ci/run
