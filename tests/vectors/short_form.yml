# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
#
# What the short form stands for. Clusters rely on it, so a release may add cases. It changes one only to
# correct a result that harms clients, and the play then says so.
---
- engine: agent
  short:
    vip: 192.0.2.80
    services:
      - {type: http, real_servers: pool}
      - {type: https, virtualhost: example.com, path: /health, real_servers: pool}
      - {type: tcp, port: 22, real_servers: pool}
      - {type: udp, port: 514, real_servers: pool}
      - {type: dns, real_servers: pool}
      - {type: postgresql, patroni: true, real_servers: pool}
      - {type: postgresql, port: 5433, login: lvs, real_servers: pool}
      - {type: mysql, login: lvs, real_servers: pool}
      - {type: dns, protocol: UDP, port: 5353, query: example.com, real_servers: pool}
  long:
    peer_link: true
    global_defs: {lvs_sync_daemon: {maxlen: 44}, lvs_timeouts: {tcp: 7800}}
    vrrp_instances:
      - name: VIP_192.0.2.80
        interface: auto
        virtual_router_id: 80
        version: 3
        advert_int: 0.2
        virtual_ipaddress: [192.0.2.80/auto]
    virtual_servers:
      - address: 192.0.2.80
        port: 80
        protocol: TCP
        lvs_method: DR
        lvs_sched: wlc
        delay_loop: 1
        delay_before_retry: 0.2
        inhibit_on_failure: true
        redispatch: true
        fail_open: true
        check_first: true
        drain_timeout: 300
        bad_response_grace: 4
        max_delay_loop: 10
        TCP_CHECK: {connect_timeout: 1}
        HTTP_GET:
          url:
            - path: /
              status_code: [200-399, 401]
        real_servers: pool
      - address: 192.0.2.80
        port: 443
        protocol: TCP
        lvs_method: DR
        lvs_sched: wlc
        delay_loop: 1
        delay_before_retry: 0.2
        inhibit_on_failure: true
        redispatch: true
        fail_open: true
        check_first: true
        drain_timeout: 300
        bad_response_grace: 4
        max_delay_loop: 10
        TCP_CHECK: {connect_timeout: 1}
        SSL_GET:
          enable_sni: true
          reject_expired: true
          url:
            - {path: /health}
        virtualhost: example.com
        real_servers: pool
      - address: 192.0.2.80
        port: 22
        protocol: TCP
        lvs_method: DR
        lvs_sched: wlc
        delay_loop: 1
        delay_before_retry: 0.2
        inhibit_on_failure: true
        redispatch: true
        fail_open: true
        check_first: true
        drain_timeout: 300
        TCP_CHECK: {connect_timeout: 1, half_open: true}
        real_servers: pool
      - address: 192.0.2.80
        port: 514
        protocol: UDP
        lvs_method: DR
        lvs_sched: mh
        mh_port: true
        mh_fallback: true
        delay_loop: 1
        delay_before_retry: 0.2
        connect_timeout: 2
        fail_open: true
        check_first: true
        drain_timeout: 300
        UDP_CHECK: {}
        PING_CHECK: {optional: true}
        real_servers: pool
      - address: 192.0.2.80
        port: 53
        protocol: UDP
        lvs_method: DR
        lvs_sched: rr
        ops: true
        delay_loop: 1
        delay_before_retry: 0.2
        connect_timeout: 2
        retry: 1
        fail_open: true
        check_first: true
        UDP_CHECK: {payload: 4c5601000001000000000000096c6f63616c686f73740000010001, require_reply: 4c56, max_reply_length: 512}
        UPSTREAM_CHECK: {delay_loop: 10, warmup: 1, connect_timeout: 5, retry: 2, delay_before_retry: 1}
        real_servers: pool
      - address: 192.0.2.80
        port: 53
        protocol: TCP
        lvs_method: DR
        lvs_sched: wlc
        delay_loop: 1
        delay_before_retry: 0.2
        inhibit_on_failure: true
        redispatch: true
        fail_open: true
        check_first: true
        drain_timeout: 300
        TCP_CHECK: {connect_timeout: 1}
        connect_timeout: 2
        retry: 1
        UDP_CHECK: {payload: 4c5601000001000000000000096c6f63616c686f73740000010001, require_reply: 4c56, max_reply_length: 512}
        UPSTREAM_CHECK: {delay_loop: 10, warmup: 1, connect_timeout: 5, retry: 2, delay_before_retry: 1}
        real_servers: pool
      - address: 192.0.2.80
        port: 5432
        protocol: TCP
        lvs_method: DR
        lvs_sched: fo
        weight: by_order
        sloppy_tcp: true
        alpha: true
        delay_loop: 1
        delay_before_retry: 1
        reset_connections: true
        TCP_CHECK: {connect_timeout: 1}
        HTTP_GET:
          connect_port: 8008
          url:
            - {path: /primary}
          tls_fallback: true
        standby_status: 503
        one_primary: true
        real_servers: pool
      - address: 192.0.2.80
        port: 5433
        protocol: TCP
        lvs_method: DR
        lvs_sched: fo
        weight: by_order
        sloppy_tcp: true
        alpha: true
        delay_loop: 1
        delay_before_retry: 1
        reset_connections: true
        TCP_CHECK: {connect_timeout: 1}
        PGSQL_CHECK:
          login: lvs
          request: select 1 where not pg_is_in_recovery()
          database: postgres
        no_row_is_standby: true
        one_primary: true
        real_servers: pool
      - address: 192.0.2.80
        port: 3306
        protocol: TCP
        lvs_method: DR
        lvs_sched: fo
        weight: by_order
        sloppy_tcp: true
        alpha: true
        delay_loop: 1
        delay_before_retry: 1
        reset_connections: true
        connect_timeout: 3
        MYSQL_CHECK: {login: lvs, request: 'select 1 from dual where concat(@@global.read_only) in (''0'', ''OFF'')'}
        no_row_is_standby: true
        one_primary: true
        real_servers: pool
      - address: 192.0.2.80
        port: 5353
        protocol: UDP
        lvs_method: DR
        lvs_sched: rr
        ops: true
        delay_loop: 1
        delay_before_retry: 0.2
        connect_timeout: 2
        retry: 1
        fail_open: true
        check_first: true
        DNS_CHECK: {type: A, name: example.com}
        UPSTREAM_CHECK: {fallback_name: example.com, delay_loop: 10, warmup: 1, connect_timeout: 5, retry: 2, delay_before_retry: 1}
        real_servers: pool
- engine: keepalived
  short:
    vip: 192.0.2.80
    services:
      - {type: http, real_servers: pool}
      - {type: https, virtualhost: example.com, path: /health, real_servers: pool}
      - {type: tcp, port: 22, real_servers: pool}
      - {type: udp, port: 514, real_servers: pool}
      - {type: dns, real_servers: pool}
      - {type: postgresql, patroni: true, real_servers: pool}
  long:
    peer_link: true
    global_defs: {lvs_sync_daemon: {maxlen: 44}, lvs_timeouts: {tcp: 7800}}
    vrrp_instances:
      - name: VIP_192.0.2.80
        interface: auto
        virtual_router_id: 80
        version: 3
        advert_int: 1
        garp_master_refresh: 10
        virtual_ipaddress: [192.0.2.80/auto]
    virtual_servers:
      - address: 192.0.2.80
        port: 80
        protocol: TCP
        lvs_method: DR
        lvs_sched: wlc
        delay_loop: 1
        delay_before_retry: 0.2
        inhibit_on_failure: true
        redispatch: true
        TCP_CHECK: {connect_timeout: 1}
        HTTP_GET:
          url:
            - path: /
              status_code: [200-399, 401]
        real_servers: pool
      - address: 192.0.2.80
        port: 443
        protocol: TCP
        lvs_method: DR
        lvs_sched: wlc
        delay_loop: 1
        delay_before_retry: 0.2
        inhibit_on_failure: true
        redispatch: true
        TCP_CHECK: {connect_timeout: 1}
        SSL_GET:
          enable_sni: true
          url:
            - {path: /health}
        virtualhost: example.com
        real_servers: pool
      - address: 192.0.2.80
        port: 22
        protocol: TCP
        lvs_method: DR
        lvs_sched: wlc
        delay_loop: 1
        delay_before_retry: 0.2
        inhibit_on_failure: true
        redispatch: true
        TCP_CHECK: {connect_timeout: 1}
        real_servers: pool
      - address: 192.0.2.80
        port: 514
        protocol: UDP
        lvs_method: DR
        lvs_sched: mh
        mh_port: true
        mh_fallback: true
        delay_loop: 1
        delay_before_retry: 0.2
        connect_timeout: 2
        UDP_CHECK: {}
        PING_CHECK: {}
        real_servers: pool
      - address: 192.0.2.80
        port: 53
        protocol: UDP
        lvs_method: DR
        lvs_sched: rr
        ops: true
        delay_loop: 1
        delay_before_retry: 0.2
        connect_timeout: 2
        retry: 1
        UDP_CHECK: {payload: 4c5601000001000000000000096c6f63616c686f73740000010001, require_reply: 4c56, max_reply_length: 512}
        real_servers: pool
      - address: 192.0.2.80
        port: 53
        protocol: TCP
        lvs_method: DR
        lvs_sched: wlc
        delay_loop: 1
        delay_before_retry: 0.2
        inhibit_on_failure: true
        redispatch: true
        TCP_CHECK: {connect_timeout: 1}
        connect_timeout: 2
        retry: 1
        UDP_CHECK: {payload: 4c5601000001000000000000096c6f63616c686f73740000010001, require_reply: 4c56, max_reply_length: 512}
        real_servers: pool
      - address: 192.0.2.80
        port: 5432
        protocol: TCP
        lvs_method: DR
        lvs_sched: fo
        weight: by_order
        alpha: true
        delay_loop: 1
        delay_before_retry: 1
        reset_connections: true
        TCP_CHECK: {connect_timeout: 1}
        HTTP_GET:
          connect_port: 8008
          url:
            - {path: /primary}
        standby_status: 503
        real_servers: pool
- engine: agent
  short:
    vip: 192.0.2.80
    track: {unit: haproxy, path: /health}
  long:
    peer_link: true
    vrrp_track_checks:
      - name: service
        interval: 0.2
        timeout: 2
        fall: 2
        rise: 5
        HTTP_GET:
          connect_port: 80
          url:
            - {path: /health}
        unit: haproxy
        yield_on_failure: true
        yield_after: 3
        client_port: 80
        client_port_guessed: true
    interface_up_down_delays: [{interface: auto, down: 1.8, up: 0}]
    vrrp_instances:
      - name: VIP_192.0.2.80
        interface: auto
        virtual_router_id: 80
        version: 3
        advert_int: 1
        nopreempt: true
        finish_timeout: 300
        redispatch: true
        reply_from_vip: true
        track_check: [service]
        virtual_ipaddress: [192.0.2.80/auto]
- engine: keepalived
  short:
    vip: 192.0.2.80
    track: {unit: haproxy, path: /health}
  long:
    peer_link: true
    vrrp_scripts:
      - name: service_unit
        script: [/bin/systemctl, is-active, --quiet, --, haproxy]
        user: root
        interval: 1
        fall: 3
        rise: 2
      - name: service_page
        script: [/usr/bin/curl, -fskg, --noproxy, 127.0.0.1, -o, /dev/null, 'http://127.0.0.1:80/health']
        user: root
        interval: 1
        fall: 3
        rise: 2
    vrrp_instances:
      - name: VIP_192.0.2.80
        interface: auto
        virtual_router_id: 80
        version: 3
        advert_int: 1
        garp_master_refresh: 10
        nopreempt: true
        track_script: [service_unit, service_page]
        virtual_ipaddress: [192.0.2.80/auto]
- engine: agent
  short:
    vip: [192.0.2.80, '2001:db8::80']
    gateway: 10.0.0.1
  long:
    peer_link: true
    interface_up_down_delays: [{interface: auto, down: 1.8, up: 0}]
    vrrp_instances:
      - name: VIP_192.0.2.80
        interface: auto
        virtual_router_id: 80
        version: 3
        advert_int: 1
        nopreempt: true
        reset_connections: true
        redispatch: true
        reply_from_vip: true
        virtual_ipaddress: [192.0.2.80/auto]
      - name: VIP_2001:db8::80
        interface: auto
        virtual_router_id: 128
        version: 3
        advert_int: 1
        nopreempt: true
        reset_connections: true
        redispatch: true
        reply_from_vip: true
        virtual_ipaddress: ['fe80::5e:e52d:3ee', '2001:db8::80/auto preferred_lft 0']
      - name: VIP_10.0.0.1
        interface: auto
        virtual_router_id: 1
        version: 3
        advert_int: 1
        nopreempt: true
        reset_connections: true
        redispatch: true
        reply_from_vip: true
        virtual_ipaddress: [10.0.0.1/auto]
    vrrp_sync_groups:
      - name: VIPS
        group: [VIP_192.0.2.80, 'VIP_2001:db8::80', VIP_10.0.0.1]
- engine: agent
  short:
    vip: 192.0.2.80
    services:
      - {type: tcp, port: 22, real_servers: pool, lvs_sched: mh}
  long:
    peer_link: true
    vrrp_instances:
      - name: VIP_192.0.2.80
        interface: auto
        virtual_router_id: 80
        version: 3
        advert_int: 0.2
        virtual_ipaddress: [192.0.2.80/auto]
    virtual_servers:
      - address: 192.0.2.80
        port: 22
        protocol: TCP
        lvs_method: DR
        lvs_sched: mh
        mh_port: true
        mh_fallback: true
        sloppy_tcp: true
        delay_loop: 1
        delay_before_retry: 0.2
        inhibit_on_failure: true
        redispatch: true
        fail_open: true
        check_first: true
        drain_timeout: 300
        TCP_CHECK: {connect_timeout: 1, half_open: true}
        real_servers: pool
- engine: agent
  short:
    vip: 192.0.2.80
    services:
      - {type: redis, password: secret, real_servers: pool}
  long:
    peer_link: true
    global_defs: {lvs_timeouts: {tcp: 7800}}
    vrrp_instances:
      - name: VIP_192.0.2.80
        interface: auto
        virtual_router_id: 80
        version: 3
        advert_int: 0.2
        virtual_ipaddress: [192.0.2.80/auto]
    virtual_servers:
      - address: 192.0.2.80
        port: 6379
        protocol: TCP
        lvs_method: DR
        lvs_sched: fo
        weight: by_order
        sloppy_tcp: true
        alpha: true
        delay_loop: 1
        delay_before_retry: 1
        reset_connections: true
        one_primary: true
        TCP_CHECK: {connect_timeout: 1}
        REDIS_CHECK: {passwd: secret}
        real_servers: pool
