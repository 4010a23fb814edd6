---
# SPDX-License-Identifier: GPL-3.0-or-later
name: CI
"on":
  push:
  pull_request:
  workflow_dispatch:
  schedule:
    - cron: "17 2 * * 0"
permissions:
  contents: read
jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    container:
      image: python:3.9-bookworm  # Debian 12 with git, make and the oldest Python of hosts
      options: --privileged --init --shm-size 4g  # the lab makes namespaces and boots User Mode Linux
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - name: Run the checks
        run: git config --system --add safe.directory '*' && .ci/run

  test-all:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    container:
      image: python:3.9-bookworm
      options: --privileged --init --shm-size 4g
    env:
      LVS_TESTS_STRICT: "1"
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0  # the tests of upgrades check out earlier commits
      - name: Restore the results of an earlier attempt
        uses: actions/cache/restore@v4
        with:
          path: .cache/tests
          key: test-all-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: test-all-${{ github.run_id }}-
      - name: Run every test
        timeout-minutes: 345  # GitHub ends a job after six hours; "Re-run jobs" continues it
        run: git config --system --add safe.directory '*' && make test-all
      - name: Save the results for the next attempt
        if: always()
        uses: actions/cache/save@v4
        with:
          path: .cache/tests
          key: test-all-${{ github.run_id }}-${{ github.run_attempt }}
