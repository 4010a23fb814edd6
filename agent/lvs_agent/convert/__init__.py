# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts files of other tools for Linux Virtual Server to keepalived.conf or YAML, with those tools' own rules.

source          a file's text, and the findings about its lines
names           host and port names of the old files, looked up
ldirectord      ldirectord.cf -> services and servers, and `ldirectord_checks` -> their checks
heartbeat       ha.cf, haresources, authkeys -> virtual routers
ipvsadm         what `ipvsadm -S` saved, or what `ipvsadm_commands` finds in a script
shell_run       the commands of a shell script, from `shell_words` and `shell_tree`; nothing is executed
shell_reach     whether shell code that is not followed can matter to the table
piranha         lvs.cf
director_files  keepalived.conf files -> the directors that they belong to
rendered        the directors -> one description and its proof; `one_director` serves a single file
conversion      which format a file has, all files together, the result as keepalived.conf or YAML
short_form      the description -> the short form where it fits; `short_changes` proves it, and says what changes
yaml_text       plain values as YAML; `yaml_types` has their types
"""
