---
# SPDX-License-Identifier: GPL-3.0-or-later
# How the tests run, and which command runs which of them. tools/run-tests reads this file.

# A file belongs to the part with the longest path that contains it. Jobs start in the order of the parts, those of the
# lane alone first.
#
#   lane                 pure; background: in virtual time, at a low priority after the tier quick; hosts: whole hosts;
#                        timed: with protocol timers; alone: it measures times, so only the background runs beside it
#   alone                the names of its files that are in that lane instead
#   needs                names of tools/probe. Every lab test also needs `netns`, and what its marks say
#   setup                steps of tools/setup. Every lab test also gets `packages`, and `servers` after the quick tier
#   environment          the virtual environment, if not .venv
#   runs                 by the tier of a run, the tier up to which it runs this part, if that is not the same
#   prints_measurements  the output of passed tests is printed too
#   downloads            it installs packages, so it keeps the machine's network
parts:
  restarts:
    title: restarts and drains while clients send requests
    paths: [tests/lab/agent/test_agent_restart.py, tests/lab/checks/test_drain_kernel.py]
    lane: alone  # A new parent has 10 s to adopt the children, and a guest that shares its CPU needs longer to start one.

  unit:
    title: unit tests, plays on localhost, packages, the test runner
    # Each path is a job, the longest first. A run prints their times: list a path that makes its job the last to end.
    paths:
      - tests/playbooks
      - tests/playbooks/test_change_plays.py
      - tests/playbooks/test_repositories.py
      - tests/unit
      - tests/unit/peers
      - tests/unit/conf
      - tests/unit/plugin_utils
      - tests/unit/change
      - tests/unit/checks
      - tests/unit/cli
      - tests/unit/parent
      - tests/runner
      - tests/packaging
    lane: pure
    setup: [venv216]
  scenarios:
    title: simulations
    paths: [tests/scenarios, tests/scenarios/test_cluster.py, tests/scenarios/test_lease.py, tests/scenarios/test_able_master.py]
    lane: background
  unit39:
    title: unit tests and simulations on Python 3.9
    paths: [tests/unit, tests/unit/peers, tests/unit/conf, tests/scenarios]
    lane: pure
    needs: [python3.9]
    setup: [venv39]
    environment: .venv39
    runs: {ci: quick, all: quick, soak: quick}

  hosts: {title: site.yml on whole hosts, paths: [tests/lab/site], lane: hosts, needs: [hosts], setup: [image]}
  change: {title: a change as one transaction, paths: [tests/lab/transaction], lane: hosts, needs: [hosts], setup: [image, venv216]}
  ufw: {title: every method through ufw in QEMU, paths: [tests/lab/ufw], lane: hosts, needs: [hosts], setup: [image, qemu, firewalls]}
  boots: {title: whole hosts and their systemd units, paths: [tests/lab/whole_hosts], lane: hosts, needs: [hosts], setup: [image]}

  ipvs:
    title: the kernel's IPVS table and its connections
    paths: [tests/lab/ipvs]
    lane: timed
    alone: [test_large_pool.py]  # A starved guest fails the checks of its healthy servers too.
  lab: {title: the agent's processes and the lab itself, paths: [tests/lab], lane: timed}
  checks: {title: health checks on real kernels, paths: [tests/lab/checks], lane: timed}
  beside: {title: the agent beside keepalived, paths: [tests/lab/beside_keepalived], lane: timed}
  vrrp: {title: several routers on a segment, paths: [tests/lab/vrrp], lane: timed}
  modules: {title: modules on real kernels, paths: [tests/lab/modules], lane: timed}

  announce:
    title: directors behind routers
    paths: [tests/lab/announce]
    lane: hosts
    alone: [test_classic_pair.py]
    needs: [hosts]
    setup: [image]
    prints_measurements: true
  growth: {title: memory and descriptors of the agent over time, paths: [tests/lab/agent/test_growth.py], lane: alone, prints_measurements: true}
  chaos: {title: random faults on real directors, paths: [tests/lab/chaos], lane: timed, prints_measurements: true}
  commands: {title: every command with every example file, paths: [tests/lab/commands], lane: timed}
  connections:
    title: a thousand connections while directors fail and return
    paths: [tests/lab/downloads]
    lane: alone
    prints_measurements: true
  drills:
    title: drills and incidents
    paths: [tests/lab/drills]
    lane: hosts
    alone: [test_drill.py]
    needs: [hosts]
    setup: [image, chromium]
  firewalls:
    title: every method behind firewalld and ufw
    paths: [tests/lab/firewalls]
    lane: hosts
    needs: [hosts]
    setup: [image, firewalls, firewalld2, newkernel]
  floating:
    title: a floating IP on whole hosts
    paths: [tests/lab/floating]
    lane: hosts
    alone: [test_recipe_soak.py, test_recipe_times.py, test_soak_on_hosts.py]
    needs: [hosts]
    setup: [venv, image, deb, onehost, newkernel, chromium]
    prints_measurements: true
  interop: {title: VRRP together with FRR, paths: [tests/lab/interop], lane: timed, setup: [frr]}
  monitoring:
    title: metrics and alerts by promtool, dumps, the status page in a browser
    paths: [tests/lab/monitoring]
    lane: timed
    alone: [test_page_at_scale.py]
    setup: [promtool, trixie, chromium]
  neutron: {title: OpenStack Neutron drives the agent, paths: [tests/lab/neutron], lane: timed, setup: [neutron]}
  patroni:
    title: a floating IP that follows real Patroni
    paths: [tests/lab/patroni]
    lane: alone
    setup: [patroni]
    prints_measurements: true
  packages:
    title: the Debian packages on whole hosts, and the container image
    paths: [tests/lab/packages]
    lane: hosts
    needs: [hosts]
    setup: [image, deb, container]
    prints_measurements: true
  plays:
    title: every method and the manual's pages on whole hosts
    paths: [tests/lab/plays]
    lane: hosts
    needs: [hosts]
    setup: [venv, venv216, image, ldirectord, cloudinit, qemu, newkernel]
  pools:
    title: a storm of failing checks, every limit, drains, alerts
    paths: [tests/lab/pools]
    lane: timed
    alone: [test_check_storm.py]
  readme:
    title: the README's commands on a fresh Debian 12 and 13
    paths: [tests/lab/plays/test_readme.py]
    lane: hosts
    needs: [hosts, git]
    prints_measurements: true
    downloads: true
  safe:
    title: bad changes, upgrades and rollbacks on whole hosts
    paths: [tests/lab/safe]
    lane: hosts
    alone: [test_busy_pair.py]
    needs: [hosts]
    setup: [image, deb]
    prints_measurements: true
  shipped:
    title: the types with their servers as the makers ship them
    paths: [tests/lab/shipped]
    lane: timed
    alone: [test_acknowledged_rows.py, test_tracked_databases.py]  # A starved node leaves its cluster.
    needs: [micromamba]
    setup: [conda, dig, galera, patroni, newkernel]
    prints_measurements: true
  verdict:
    title: sabotage and harmful changes, judged by a client
    paths: [tests/lab/verdict]
    lane: hosts
    alone: [test_false_alarms.py, test_sabotage_status.py, test_sabotage_with_clients.py]  # A late response is an alarm.
    needs: [hosts]
    setup: [image]
    prints_measurements: true
  versions: {title: an older nft and a newer BIRD, paths: [tests/lab/versions], lane: timed, setup: [programs]}

# Where `tools/setup newkernel` has built that kernel, the guests of these paths boot it in the tiers ci and all. The longest path
# decides. All others keep Debian's, which users run. With it, the agent and the modules write rules for iptables, not nftables.
fast_kernel:
  tests/lab/agent/test_agent_life.py: true
  tests/lab/agent/test_agent_restart.py: true
  tests/lab/agent/test_growth.py: true
  tests/lab/agent/test_mastership.py: true
  tests/lab/agent/test_offered_status.py: true
  tests/lab/agent/test_one_engine.py: true
  tests/lab/checks/test_checker_follows.py: true
  tests/lab/checks/test_checker_starts.py: true
  tests/lab/checks/test_checker_tables.py: true
  tests/lab/checks/test_checker_times.py: true
  tests/lab/checks/test_checks_real.py: true
  tests/lab/checks/test_data_path_kernel.py: true
  tests/lab/checks/test_drain_kernel.py: true
  tests/lab/checks/test_prepared_table_kernel.py: true
  tests/lab/checks/test_served_tunnels.py: true
  tests/lab/drills: true
  tests/lab/firewalls: true
  tests/lab/floating: true
  tests/lab/ipvs/test_checker_kernel.py: true
  tests/lab/ipvs/test_cut_back_end.py: true
  tests/lab/ipvs/test_dead_server.py: true
  tests/lab/ipvs/test_fault_matrix.py: true
  tests/lab/ipvs/test_forwarding_paths.py: true
  tests/lab/ipvs/test_local_nodes.py: true
  tests/lab/ipvs/test_measuring.py: true
  tests/lab/ipvs/test_paused_master.py: true
  tests/lab/ipvs/test_probe_examples.py: true
  tests/lab/ipvs/test_service_types.py: true
  tests/lab/ipvs/test_shared_drains_kernel.py: true
  tests/lab/ipvs/test_sharing_rules.py: true
  tests/lab/ipvs/test_stranded_clients.py: true
  tests/lab/ipvs/test_sync_daemon.py: true
  tests/lab/ipvs/test_unloaded_module.py: true
  tests/lab/ipvs/test_weights_and_backups.py: true
  tests/lab/monitoring/test_page_browser.py: true
  tests/lab/monitoring/test_page_picture.py: true
  tests/lab/monitoring/test_watched_services.py: true
  tests/lab/packages: true
  tests/lab/plays: true
  tests/lab/plays/test_lasting.py: false  # these two compare Debian 12 and 13
  tests/lab/plays/test_network_manager.py: false
  tests/lab/plays/test_readme.py: false  # as a new user
  tests/lab/pools: true
  tests/lab/safe: true
  tests/lab/sandbox/test_sandbox_clusters.py: true
  tests/lab/shipped: true
  tests/lab/transaction: true
  tests/lab/verdict/test_harmful_changes.py: true
  tests/lab/verdict/test_sabotage.py: true
  tests/lab/verdict/test_what_ran.py: true

# The first tier that runs a test:
#
#   quick  make test      every subsystem, with the tests that show the most for their time
#   ci     .ci/run        those most likely to catch a regression
#   all    make test-all  more seeds, limits, and one case of each kind on whole hosts
#   soak   make soak      soaks, figures, and the further cases of each subject
#
# An entry is a directory or a file with its tier, or a file with a tier for each pattern of a test's name (* and ?).
# The longest path decides, and in it the last pattern that matches. An entry that matches nothing fails the run.
# Where the tests of a lab file build on one another, a test's tier must not be below the tier of those that it builds on.
# Unless the file boots whole hosts, its tests of the tier ci must not build on its quick ones: CI runs them apart.
# A test of the tier soak must build on no test of another tier: `make soak` runs it without them.
tiers:
  tests/unit: quick
  tests/unit/change/test_sequences.py:
    test_every_sequence_keeps_the_invariants: soak
    test_every_sequence_keeps_the_invariants[0-*]: ci
    test_the_sequences_find_a_fault_that_is_put_back: ci
  tests/unit/change/test_slips.py: {"test_no_slip_*": ci, "test_*[60]": ci, "test_*[100]": ci, "test_*[2000]": soak, "test_*[1000]": soak}
  tests/unit/cli/test_exit_statuses.py: {test_a_closed_pipe_is_silent: ci}
  tests/unit/cli/test_file_commands.py: {test_a_full_disk_is_reported_in_one_line: ci}
  tests/unit/cli/test_findings.py: {test_check_a_reload_and_the_roles_give_one_verdict: ci}
  tests/unit/conf/test_cache.py: {test_mistakes_behind_and_before_other_blocks: ci, test_random_changes: ci}
  tests/unit/conf/test_explain.py: {test_the_bad_example_is_bad_and_the_good_one_is_good: ci}
  tests/unit/conf/test_ignored.py: ci
  tests/unit/conf/test_layout.py: {test_whatever_is_laid_out_is_stable: ci}
  tests/unit/conf/test_mapping.py: {test_whatever_is_given_*: ci}
  tests/unit/conf/test_mapping_origins.py: {test_every_line_of_every_document_*: ci}
  tests/unit/conf/test_mutations.py: ci
  tests/unit/conf/test_odd_words.py: ci
  tests/unit/conf/test_pcre2.py: {test_anything_finds_*: ci}
  tests/unit/conf/test_planned.py: {test_documents_made_at_random_are_planned: ci}
  tests/unit/conf/test_round_trip.py: {test_every_declared_field_alone: ci}
  tests/unit/conf/test_rule_help.py: ci
  tests/unit/conf/test_syntax.py: {test_a_file_may_grow_to_many_lines: ci, test_nothing_runs_away: ci}
  tests/unit/convert/test_proof.py: {test_each_director_keeps_its_meaning_or_the_difference_is_reported: ci}
  tests/unit/docs/test_bench_page.py: ci
  tests/unit/incident/test_incident_page.py: {test_a_hundred_thousand_events: all}
  tests/unit/plugin_utils/test_agent_archive.py: {test_nothing_that_the_agent_imports_*: ci}
  tests/unit/plugin_utils/test_misplaced_secrets.py: {"test_every_shape_*": all}
  tests/unit/plugin_utils/test_yaml_help.py: {test_every_proposal_is_accepted: ci, test_the_key_that_is_proposed_*: ci}
  tests/unit/prove/test_prove.py: {"*": ci, test_the_command: quick}
  tests/unit/shares/test_division.py: {test_only_the_clients_*: ci}
  tests/unit/test_offered.py: ci
  tests/unit/test_laws.py: {test_no_*_in_a_circle: ci}
  tests/unit/vrrp/test_holding_back.py: {test_each_pair_of_reasons_*: ci}

  tests/scenarios: quick
  tests/scenarios/test_acquire.py:
    "*": ci
    test_a_reload_*: quick
    test_a_new_process_*: quick
    test_if_all_fail_*: all
    test_a_broken_director_*: all
    test_after_random_faults_*: all
    test_after_random_faults_*[?]: ci
  tests/scenarios/test_able_master.py: ci
  tests/scenarios/test_advert_relay.py: {"*": all, test_nothing_*: ci, test_a_planned_*: ci, test_a_link_*: ci, test_copies_*: ci, "*-power]": ci}
  tests/scenarios/test_best_host.py:
    "*": ci
    test_a_fault_of_all_hosts_is_critical: quick
    test_after_random_faults_*: soak
    test_after_random_faults_*[?-*: all
    test_after_random_faults_*[0-*: ci
  tests/scenarios/test_degraded.py: ci
  tests/scenarios/test_floating_units.py: {"*": ci, test_a_fault_of_all_*: all, test_a_death_*: all, "test_a_death_*[0-plain]": ci}
  tests/scenarios/test_yield_on_failure.py: {"*": ci, test_a_failing_backup_*: quick}
  tests/scenarios/test_lease.py: {"*": ci, test_the_moves_stop_*: all, "test_the_moves_stop_*[-priorities0*": ci}
  tests/scenarios/test_cluster.py:
    "*": all
    test_a_schedule_that_revealed_a_fault: ci
    test_a_defect_is_found: ci
    test_no_guarantee_is_broken[???]: soak
    test_no_guarantee_is_broken[?]: ci
    test_no_guarantee_is_broken[0]: quick
    test_no_guarantee_is_broken[2]: quick
  tests/scenarios/test_cluster_acquire.py: {"*": all, "*[0]": ci, "*[1]": ci}
  tests/scenarios/test_directors.py: {"*": ci, test_a_failback_*: quick}
  tests/scenarios/test_dns_pools.py: {test_no_property_*: all, "test_no_property_*[*0]": ci, test_no_damaged_*: all, "test_no_damaged_*[None]": ci}
  tests/scenarios/test_linked_directors.py: {test_random_faults: all, "test_random_faults[0]": ci}
  tests/scenarios/test_many_routers.py: ci
  tests/scenarios/test_needless_failover.py: {"*": ci, test_no_connection_*: all, "test_no_connection_*-0.03]": ci, test_none_is_lost_by_*: all}
  tests/scenarios/test_one_primary.py: {"*": ci, test_a_hiccup_*: quick, test_a_stale_primary_*: quick, "test_a_promoted_replica_gets_*-2]": quick}
  tests/scenarios/test_following_fault.py: {"*": ci, "test_overload_*[slow]": quick}
  tests/scenarios/test_funnel.py: {"*": ci, test_the_vip_moves_once_*: quick}
  tests/scenarios/test_several_instances.py: {test_standby_fails_only_if_*: ci}
  tests/scenarios/test_one_way_link.py: {"*": all, test_both_directors_*: ci, test_a_failback_keeps_*: ci}
  tests/scenarios/test_stale_primary.py: {"*": all, "test_a_restart_*writable*": ci, "test_a_descendant_*": ci, "test_the_election_*PostgreSQL-tog*": ci}
  tests/scenarios/test_writes.py: {"*": all, "*[PostgreSQL-floating]": ci, "*[Redis-service]": ci, "test_half_*[GTIDs-service]": ci, "*_elections[0]": ci}
  tests/scenarios/test_mastership.py: {"*": ci, test_the_shortcuts_*: all}
  tests/scenarios/test_screen.py: ci
  tests/scenarios/test_sites.py: ci
  tests/scenarios/test_steady_size.py: ci
  tests/scenarios/test_pools.py:
    test_a_case_that_revealed_a_fault: ci
    test_no_property_*: all
    test_no_property_*[*0]: ci
    test_no_damaged_*: all
    test_no_damaged_*[None]: ci
  tests/scenarios/test_probed_site.py: {test_a_restart_in_an_outage_*: ci}
  tests/scenarios/test_reported_site.py: ci
  tests/scenarios/test_random_faults.py: ci
  tests/scenarios/test_refresh.py: {test_thousands_*: all}
  tests/scenarios/test_shared_address.py: {"*": ci, test_each_gets_*: quick, test_a_stop_*: quick, "*_that_it_cannot_see": all}
  tests/scenarios/test_dns_evidence.py: {test_partial_*: ci, test_a_dropped_*: ci, test_a_difference_*: ci}
  tests/scenarios/test_drains.py:
    test_no_property_*: all
    test_no_property_*[0]: ci
    test_a_bad_file_*: ci
    test_a_command_that_cannot_reach_*: ci
    test_a_drain_that_took_*: ci
    test_a_deferred_drain_*: ci
  tests/scenarios/test_shared_drains.py: {test_all_directors_*: all, "test_all_directors_*[0]": ci}
  tests/scenarios/test_slow_handover.py: {test_a_return_*: ci, test_a_standby_waits_*: ci}
  tests/scenarios/test_reported_health.py: {"*": all, test_a_refused_service_*: ci, test_a_new_server_*: ci}
  tests/scenarios/test_requests_in_restart.py: {"*": all, test_a_restart_waits_*: ci, test_a_read_only_*: ci}

  tests/packaging: ci
  tests/playbooks: ci
  tests/playbooks/test_change_plays.py:
    "*": all
    "*oldest]": soak
    test_four_and_twelve_*: soak
    "test_a_rejection_*[harms-*": soak
    "test_a_change_of_the_firewall_*[variables1]": soak
    "test_requests_watch_*[rollback*": soak
    test_a_director_without_its_facts_is_skipped: soak
    test_one_cluster_is_changed_and_rolled_back_*[oldest]: all
    test_an_unchanged_play_is_short: ci
    test_one_cluster_is_changed_and_rolled_back_*[newest]: ci
    test_a_director_without_its_facts_is_skipped[oldest]: ci
    test_a_new_server_that_is_dead_gets_no_clients: ci
  tests/playbooks/test_delegation.py: {"*[oldest]": all}
  tests/playbooks/test_group_vars_schema.py: {test_any_document_is_accepted: ci}
  tests/playbooks/test_hosts_by_name.py: {"*": all, "test_dead_hosts_*[newest]": ci}
  tests/playbooks/test_maintain.py: {"*": all, "*[oldest]": soak, "test_failing_tasks_*[oldest]": all, "test_failing_tasks_*[newest]": ci}
  tests/playbooks/test_maintain_servers.py: {"*": all, "*[1-False]": soak, "*[2-True]": soak, "test_the_playbook_drain_*[oldest]": soak}
  tests/playbooks/test_peer_key.py: {"*[oldest]": all}
  tests/playbooks/test_repositories.py: {"*[oldest*": all, "test_a_layout_*[oldest*": soak, "*[oldest-nested]": all}
  tests/playbooks/test_variable_values.py: {"*[oldest]": all}
  tests/playbooks/test_short_form_check.py: {"*[oldest]": soak, test_an_error_shows_no_password*: all}
  tests/playbooks/test_variable_places.py: {"*[oldest*": all}
  tests/runner: ci
  tests/runner/test_jobs.py: quick

  tests/lab: ci
  tests/lab/agent/test_control_socket.py: quick
  tests/lab/agent/test_fail_safe.py:
    test_a_stuck_vrrp_process_is_replaced_and_one_director_has_the_address: quick
    test_a_restart_with_a_changed_file_moves_nothing: quick
  tests/lab/agent/test_mastership.py: all
  tests/lab/agent/test_one_engine.py: {"*": all, test_a_second_agent_is_refused_and_harms_nobody: ci}
  tests/lab/agent/test_reload_any_file.py: all
  tests/lab/agent/test_repeated_signals.py: all
  tests/lab/agent/test_restart_adverts.py: {"*": all, "*[1]": soak}
  tests/lab/agent/test_yielding.py: {"*": ci, test_failed_tracking_*: all}

  tests/lab/beside_keepalived/test_differential.py: {test_table: all}
  tests/lab/beside_keepalived/test_parity.py: all

  tests/lab/checks/test_checker_follows.py: all
  tests/lab/checks/test_checker_starts.py: {"*": all, test_the_next_checker_knows_*: ci}
  tests/lab/checks/test_checker_times.py: all
  tests/lab/checks/test_checks_real.py: all
  tests/lab/checks/test_equal_checks_served.py: all
  tests/lab/checks/test_keepalived_checkers.py: all
  tests/lab/checks/test_prepared_table_kernel.py: all
  tests/lab/checks/test_served_by_checks.py: quick

  tests/lab/environment/test_run_in_guest.py: {"*": all, test_outcomes_are_those_of_the_inner_run: ci}
  tests/lab/environment/test_uml.py: all
  tests/lab/environment/test_web_clients.py: all

  tests/lab/ipvs/test_connections_kept.py: {"*": all, test_nobody_is_lost: quick}
  tests/lab/ipvs/test_convert_table.py: all
  tests/lab/ipvs/test_cut_back_end.py: all
  tests/lab/ipvs/test_dead_server.py: {"*": all, test_without_redispatch_*: soak}
  tests/lab/ipvs/test_fault_matrix.py: {test_without_multicast_*: all}
  tests/lab/ipvs/test_forwarding_paths.py: {"*TUN*": all}
  tests/lab/ipvs/test_guard_iptables.py: all
  tests/lab/ipvs/test_ipvs_commands.py: all
  tests/lab/ipvs/test_ipvs_sync.py: {test_a_master_relays_*: all, test_the_socket_of_*: all}
  tests/lab/ipvs/test_large_pool.py: all
  tests/lab/ipvs/test_paused_master.py: {"*": soak, "test_the_agent_*[DR]": all, test_the_rules_*: all}
  tests/lab/ipvs/test_measuring.py: {"*": all, test_servers_that_serve_only_clients_*: soak}
  tests/lab/ipvs/test_late_servers.py: all
  tests/lab/ipvs/test_local_nodes.py: {"*": all, "*[plain]": ci, "*[bypassed]": ci, test_the_notify_scripts_*: soak, "*[VIP on lo]": all}
  tests/lab/ipvs/test_postgresql.py: soak
  tests/lab/ipvs/test_probe_examples.py: all
  tests/lab/ipvs/test_servers_with_errors.py: {"*": soak, "*[DR]": all}
  tests/lab/ipvs/test_service_types.py: {"*": all, "*[agent-http dns postgresql]": soak}
  tests/lab/ipvs/test_shared_drains_kernel.py: all
  tests/lab/ipvs/test_sharing_connections.py: all
  tests/lab/ipvs/test_simulate.py: all
  tests/lab/ipvs/test_stranded_clients.py: {test_a_director_that_was_cut_off_*: all, test_the_next_checker_*: all}
  tests/lab/ipvs/test_sync_daemon.py: all
  tests/lab/ipvs/test_sync_daemon_mishaps.py: all
  tests/lab/ipvs/test_tables_of_files.py: all

  tests/lab/modules/test_director_announce.py: all
  tests/lab/modules/test_drill_fault.py: quick
  tests/lab/modules/test_drill_proof.py:
    "*": all
    "*-outside drill_window]": soak
    "*-at least two directors]": soak
    "*[variables5-*": all
    "*[variables6-*": all
    "*[variables11-*": all
    "*[variables12-*": all
  tests/lab/modules/test_keepalived_config.py:
    "*": all
    test_a_file_that_was_there_before_comes_back: ci
    test_no_secret_is_in_what_is_shown: ci
  tests/lab/modules/test_real_server.py:
    "*": all
    test_what_it_does_it_undoes_to_the_byte: ci
    test_the_address_never_answers_arp: ci
    test_only_the_answers_of_nat_go_by_the_gateway: ci
  tests/lab/modules/test_real_server_tunnel.py: all
  tests/lab/modules/test_service_rules.py: quick
  tests/lab/modules/test_uploads.py: all

  tests/lab/site/test_site_play.py:
    "*": all
    test_the_first_play_makes_a_cluster_that_serves: quick
    test_the_second_play_changes_nothing: quick
    test_a_mistake_keeps_*: soak
    test_a_check_that_fails_*: soak
    test_who_holds_*: soak
    test_another_engine_*: soak
    test_the_quick_start_*: soak
    test_a_git_repository_*: soak
  tests/lab/transaction/test_transaction.py:
    test_an_edit_by_hand_is_shown_and_can_be_restored: all
    test_a_rerun_after_an_interruption_ends_on_one_revision: all
    test_a_master_that_cannot_install_*: all
    test_directors_that_have_lost_*: all

  tests/lab/vrrp/test_acquire.py: {"*": all, test_a_hanging_command_*: ci}
  tests/lab/vrrp/test_client_request.py: all
  tests/lab/vrrp/test_finishing.py: {"*": all, "test_moves_*[10]": soak, "test_moves_*[3]": ci, test_a_stopped_agent_*: ci}
  tests/lab/vrrp/test_finishing_everywhere.py: {"*": all, test_connections_behind_nat_*: ci, test_no_packet_circles_*: ci}
  tests/lab/vrrp/test_reset_connections.py:
    "*": all
    test_waiting_clients_*[standby]: ci
  tests/lab/vrrp/test_source_addresses.py: {test_beyond_the_limit_*: all}
  tests/lab/vrrp/test_split_brain.py: {"*": all, test_the_vrids_differ: ci}
  tests/lab/vrrp/test_undone_hand_over.py: all
  tests/lab/vrrp/test_unheard_peers.py: {"*": all, test_adverts_arrive_*: ci}
  tests/lab/vrrp/test_vrrp_devices.py: all
  tests/lab/vrrp/test_vrrp_link.py: quick
  tests/lab/vrrp/test_vrrp_tracking.py: quick
  tests/lab/vrrp/test_vrrp_vrf.py: all

  tests/lab/announce: all
  tests/lab/agent/test_other_programs.py: {"*": ci, "test_dont_release_ipvs_*": all}
  tests/lab/commands: all
  tests/lab/drills: all
  tests/lab/firewalls: all
  tests/lab/floating: all
  tests/lab/monitoring: all
  tests/lab/neutron: all
  tests/lab/patroni: all
  tests/lab/packages: all
  tests/lab/plays: all
  tests/lab/pools: all
  tests/lab/safe: all
  tests/lab/sandbox: all
  tests/lab/sandbox/test_sandbox_isolation.py: {"*": all, test_a_floating_ip_*: ci}
  tests/lab/shipped: all
  tests/lab/verdict: all
  tests/lab/versions: all

  # tests/README.md says what the other tiers show of these.
  tests/lab/agent/test_growth.py: soak
  tests/lab/announce/test_classic_pair.py: soak
  tests/lab/announce/test_site_announce.py: soak
  tests/lab/chaos: soak
  tests/lab/commands/test_every_command.py: {"*[ledger]": soak}
  tests/lab/downloads: soak
  tests/lab/drills/test_drill.py: soak
  tests/lab/drills/test_game_day.py: soak
  tests/lab/drills/test_healthy.py: soak
  tests/lab/drills/test_incident_hosts.py: soak
  tests/lab/drills/test_incident_log.py: {"*[keepalived]": soak}
  tests/lab/firewalls/test_firewalls.py: {"*": soak, "*[firewalld2]": all}
  tests/lab/firewalls/test_pages_snat_and_ports.py: soak
  tests/lab/floating/test_maintenance_under_load.py: soak
  tests/lab/floating/test_page_floating_address.py: {test_molecule_*: soak}
  tests/lab/floating/test_page_one_host.py: {"*": soak, "test_a_recipe_*[postfix]": all}
  tests/lab/floating/test_page_postgresql.py: soak
  tests/lab/floating/test_page_routers.py: soak
  tests/lab/floating/test_recipe_soak.py: soak
  tests/lab/floating/test_recipe_times.py: soak
  tests/lab/floating/test_soak_on_hosts.py: soak
  tests/lab/interop: soak
  tests/lab/monitoring/test_dumps_of_files.py: {"*": soak, "*[state-master]": all, "*[ipv6]": all, "*[group]": all, "*[script-weight]": all}
  tests/lab/monitoring/test_page_at_scale.py: soak
  tests/lab/patroni/test_patroni.py: {test_a_switchover_*: soak, "*[first]": all}
  tests/lab/plays/test_derived_network.py: soak
  tests/lab/plays/test_install_from_git.py: soak
  tests/lab/plays/test_installed_package.py: {"*[checkout]": soak}
  tests/lab/plays/test_method_pairs.py: soak
  tests/lab/plays/test_move_to_short_form.py: soak
  tests/lab/plays/test_network_manager.py: soak
  tests/lab/plays/test_page_backup_pool.py: soak
  tests/lab/plays/test_page_molecule.py: soak
  tests/lab/plays/test_page_shared_address.py: soak
  tests/lab/plays/test_pages.py: soak
  tests/lab/plays/test_pages_real_servers.py: soak
  tests/lab/plays/test_plays.py: soak
  tests/lab/plays/test_readme.py: soak
  tests/lab/plays/test_shorter_timers.py: soak
  tests/lab/plays/test_switch.py: {"*": soak, test_a_table_of_ipvsadm_*: all}
  tests/lab/plays/test_two_hosts.py: soak
  tests/lab/pools/test_alerts.py: {test_both_tell_the_same: soak}
  tests/lab/pools/test_dns_pool.py: {"*[wrr]": soak}
  tests/lab/pools/test_dns_rotation.py: soak
  tests/lab/pools/test_every_limit.py: {"test_the_parent[10-*time without a request*": soak}
  tests/lab/pools/test_limits_incident.py: {"test_*_on_the_controller": soak}
  tests/lab/pools/test_real_server_state.py: {test_the_modules_take_a_name: soak, test_an_agent_keeps_it_in_maintenance_*: soak}
  tests/lab/safe/test_busy_pair.py: soak
  tests/lab/safe/test_change_matrix.py: soak
  tests/lab/safe/test_first_install.py: {"*": soak, "test_if_one_director_rejects_*[d1]": all}
  tests/lab/safe/test_forecast_plays.py: soak
  tests/lab/safe/test_hand_over.py: soak
  tests/lab/safe/test_interruption_matrix.py: soak
  tests/lab/safe/test_maintenance.py: soak
  tests/lab/safe/test_missed_drains.py: soak
  tests/lab/safe/test_put_back.py: soak
  tests/lab/safe/test_removed_server.py: soak
  tests/lab/safe/test_safe_change.py:
    "*": soak
    "*test_a_controller_that_is_killed_*[agent]": all
    "*test_a_guard_that_is_killed_*[agent]": all
    "*test_what_nobody_took_back_*[agent]": all
    "*test_a_power_cut_*[agent]": all
  tests/lab/safe/test_three_directors.py: soak
  tests/lab/safe/test_two_clusters.py: soak
  tests/lab/sandbox/test_sandbox_clusters.py: {"*": soak, "*[readme-*": all}
  tests/lab/shipped/test_acknowledged_rows.py: {"*": soak, "*[Postgresql]": all, "*[Mysql]": all, "*[Redis]": all}
  tests/lab/shipped/test_database_services.py: {"*": soak, "*[Valkey]": all}
  tests/lab/shipped/test_missing_grant.py: {"*": soak, "*[Mariadb]": all}
  tests/lab/shipped/test_tracked_databases.py: soak
  tests/lab/shipped/test_web_dns_and_ssh.py:
    "*": soak
    "*[Unbound]": all
    "*[CaddyTls]": all
    "*[Openssh]": all
    "*[NginxTls-*": all
    "*-does not speak TLS]": all
  tests/lab/ufw: soak
  tests/lab/verdict/test_harmful_changes.py:
    "*": soak
    test_a_typo_never_reaches_the_master[port-with-a-passing-check]: all
    test_the_failing_master_*[*no-way-back*]: all
    test_an_accepted_regression_*: all
    test_keepalived_*: all
  tests/lab/verdict/test_sabotage.py: soak
  tests/lab/verdict/test_sabotage_status.py:
    "*": soak
    "*[prerouting-DR]": all
    "*[server-lacks-the-VIP-DR]": all
    "*[forwarding-of-one-interface-NAT]": all
    "*[harmless-only-clients-are-admitted]": all
  tests/lab/verdict/test_sabotage_with_clients.py: soak
  tests/lab/verdict/test_what_ran.py: soak
