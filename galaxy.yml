---
# SPDX-License-Identifier: GPL-3.0-or-later
namespace: lvs
name: cluster
version: 1.6.0
readme: README.md
authors:
  - lvs.cluster authors
description: Highly available load balancers with Linux Virtual Server (LVS), and floating IPs with VRRP.
license_file: LICENSE
tags:
  - networking
  - linux
  - infrastructure
  - lvs
  - ipvs
  - keepalived
  - vrrp
  - loadbalancer
dependencies: {}
# Galaxy requires `repository`, the project's public address: set it before you publish.
build_ignore:
  - .ansible
  - .ansible-lint
  - .cache
  - .ci
  - .dockerignore
  - .git
  - .github
  - .gitignore
  - .pre-commit-hooks.yaml
  - .hypothesis
  - "*.mypy_cache"
  - .pytest_cache
  - .python-version
  - .ruff_cache
  - ".venv*"
  - ansible.cfg
  - build
  - changelogs/.plugin-cache.yaml
  - conftest.py
  - Containerfile
  - Makefile
  - packages
  - pyproject.toml
  - requirements-dev.txt
  - requirements-test.txt
  - REUSE.toml
  - tests/bench
  - tests/conformance
  - tests/lab
  - tests/output
  - tests/runner
  - tests/scenarios
  - tests/tiers.yml
  - tests/unit
  - tests/vectors
  - tools
  - "*.tar.gz"
