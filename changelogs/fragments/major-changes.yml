---
major_changes:
  - >-
    A play tests the service as a client does. A backup director, or the hosts in ``lvs_probe_hosts``, send requests to each VIP.
    If a service that worked fails after a change, or is replaced by one that fails, the whole cluster is reverted.
  - >-
    Clusters in one inventory are independent. An error or a rejected change in one does not stop the others, and ``lvs_clusters``
    selects some. In each, ``site``, ``upgrade`` and ``rollback`` revert all directors if one rejects the change.
  - >-
    Debian packages (``make deb``) install the agent without Ansible, also in place of keepalived. Their upgrades cause no failover,
    and the roles take over a packaged agent. There is also a Containerfile with a Compose example.
  - >-
    Directors with a peer link compare their health checks and IP forwarding. A master that cannot serve a service hands over to a
    director that can, and a worse one does not preempt.
  - >-
    Floating IPs work in clouds. A new master runs the commands ``acquire`` and ``verify`` of its VRRP instance, repeats them,
    and yields if they keep failing.
  - >-
    One line, ``peer_link: true``, links the directors and synchronises their connections. The role creates and distributes the key.
  - >-
    Real servers can come from A, AAAA or SRV records (``dns_pool``). New ones get clients after their first passed check, removed
    ones are drained, and a failed lookup changes nothing.
  - >-
    The playbook ``maintain`` patches and reboots the directors one at a time. With a peer link, open connections continue.
