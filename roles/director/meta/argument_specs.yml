---
# SPDX-License-Identifier: GPL-3.0-or-later
# No entry point has the name of a file of tasks, because Ansible would then validate the variables itself and print wrong
# values with their passwords. The role's first task validates them.
argument_specs:
  variables:
    short_description: A director of an LVS cluster
    version_added: 1.0.0
    description:
      - Installs the cluster's C(keepalived.conf) after checking it, loads the kernel modules and sysctls that it
        needs, and runs it with the bundled C(lvs-agent) or with the distribution's keepalived.
      - A changed configuration is reloaded without a restart. The result is watched, and a bad change is reverted.
    author:
      - lvs.cluster authors (@lvs-cluster)
    options:
      lvs_cluster:
        description:
          - The cluster configuration, the same for all directors. Set it in group_vars. Required
            unless O(director_config) is set or O(director_state=absent).
          - The short form has a C(vip) and a list of C(services), each with its C(type) and C(real_servers).
            C(docs/configuration.md) describes it.
          - The long form is a mapping with the keywords of C(keepalived.conf). Blocks that can occur several times are lists, with
            the plural as their name. C(docs/reference.md) lists all keywords, C(docs/group_vars.schema.json) is for
            editors. The following items have a special meaning or default here.
          - Alternatively the text of a C(keepalived.conf). Use Jinja with host variables for what differs between
            directors.
          - A host's address is its variable C(lvs_address) (one address, or a list with one IPv4 and one IPv6
            address), else C(ansible_host), else its name. Directors with the same C(lvs_cluster_name) are one
            cluster, in the order of the group C(directors), or of the group that C(lvs_directors_group) names.
          - C(global_defs.router_id) is the host's name by default.
          - C(vrrp_instances[].priority) is 200 for the first director by default, and 10 less for each further one.
          - C(vrrp_instances[].state) is C(MASTER) for the first director and C(BACKUP) for the others by default.
            With C(nopreempt) it is C(BACKUP) for all.
          - C(vrrp_instances[].directors) lists the directors that have the instance, in their order of preference;
            by default all. Two instances with opposite orders are an active-active pair.
          - C(vrrp_instances[].unicast_peer) can be the word C(directors), which means the addresses of all other
            directors. C(unicast_src_ip) is then the host's own address.
          - C(peer_link=true) links the directors and synchronises their connections. The role creates the key, and
            copies it from director to director.
          - C(announce) lists the routers to which all directors announce the VIPs by BGP, with the AS
            numbers. BIRD 2 is then installed and configured.
          - C(virtual_servers[].real_servers) can be the name of a group or host, or a list that contains names. To
            give such servers options like C(weight), use an item with C(group) or C(host) instead of C(address), or
            the host variable C(lvs_real_server). Their port is that of the virtual server by default.
          - A check in a virtual server, such as C(virtual_servers[].TCP_CHECK) or C(checks), applies to each of its
            real servers without a check of its own.
          - >-
            Any value can differ by director, as in C(priority: {by_director: {d1: 150, others: 100}}).
          - Beside this variable, C(lvs_real_servers_group) names the group of the real servers, and C(lvs_fwmarks) lists
            the addresses of services with a C(fwmark). C(docs/variables.md) lists all variables.
        type: raw
      director_config:
        description:
          - >-
            Another configuration for this director instead of O(lvs_cluster): a mapping of the same kind,
            or the text of its C(keepalived.conf).
          - >-
            A text with C(include) lines is given as a mapping: C(content) is the text, and C(includes) has the text of
            each included file by its path. The director gets them joined into one file.
          - Required unless O(lvs_cluster) is set or O(director_state=absent).
        type: raw
      director_engine:
        description:
          - The program that runs the configuration. V(agent) is C(lvs-agent) from this collection, which the
            director installs without network access. V(keepalived) is the distribution's package, which is
            installed if it is missing, together with C(ipvsadm).
          - After a change of this option the previous program is stopped and disabled.
        type: str
        choices: [agent, keepalived]
        default: agent
      director_firewall:
        description:
          - The firewall that is prepared for the traffic between directors and for forwarding by IPVS. The ports of
            services are opened with C(lvs_open_ports=true).
          - V(auto) uses firewalld or ufw if one of them runs, else an nftables ruleset if it drops by default.
            V(nftables) also drops the directors' traffic from all other hosts, in a table of its own; the inventory
            must then have the addresses from which directors send. V(none) writes only the rules of the keywords
            C(snat) and C(ports).
        type: str
        choices: [auto, nftables, firewalld, ufw, none]
        default: auto
      director_kernel_modules:
        description:
          - Kernel modules to load, also at boot, instead of those that the configuration needs.
          - Use an empty list if the kernel has everything built in.
        type: list
        elements: str
      director_conn_tab_bits:
        description:
          - The size of the IPVS connection table as a power of two, from 8 to 20. For example, V(12) gives 4096
            buckets. V(0) leaves the size to the kernel.
          - By default it has one bucket for each 8 KiB of the director's memory. An option of your own in
            C(modprobe.d) or on the kernel's command line takes precedence.
          - If C(ip_vs) is loaded already, the size takes effect at the next boot, and the play says so.
        type: int
      director_sysctls:
        description:
          - Sysctls to set in addition to those that the configuration needs, by their name with dots.
          - Leave C(net.ipv4.vs.conntrack) to O(director_firewall); set alone, it stops DR and TUN behind a firewall.
            C(net.ipv4.vs.expire_nodest_conn) ends connections to a removed server at once; without it a client that
            uses the same port again gets no reply until the old entry expires. It is set for a UDP service,
            and for C(redispatch).
        type: dict
        default: {}
      director_scripts:
        description:
          - Check and notify scripts to install before the configuration that uses them. Each has C(src) (searched
            in C(files) beside the inventory, or beside a playbook that names the role) or C(content).
            C(dest) is its name in C(/etc/keepalived) by default,
            C(owner) and C(group) are C(root), and C(mode) is C("0755").
          - The play fails before the configuration changes if the director would not run one of them, for example
            because of C(enable_script_security) and a directory that others can write to.
        type: list
        elements: dict
        default: []
      lvs_directors_group:
        description: The group of the directors.
        type: raw
      lvs_real_servers_group:
        description: The group of the real servers.
        type: raw
      lvs_address:
        description: The host's address in the service's network, or one for each IP version.
        type: raw
      lvs_open_ports:
        description: Whether the services' ports are opened in the firewall.
        type: raw
      lvs_cluster_name:
        description: Directors with the same name are one cluster.
        type: raw
      lvs_fwmarks:
        description: The addresses behind each firewall mark.
        type: raw
      lvs_container:
        description:
          - The host is a container for tests, without systemd or ip_vs. The role writes its files, starts nothing, and
            warns of the settings that it cannot make.
          - It makes V(container) the default of O(director_service_manager).
        type: bool
        version_added: 1.2.0
      director_service_manager:
        description:
          - With V(none) everything is installed and nothing started. That is for hosts where something other than
            systemd starts the program.
        type: str
        choices: [systemd, none, container]
        default: systemd
      director_watch:
        description:
          - How many seconds a change is watched at most before it is confirmed. The actual time is what new checks
            and scripts need to fail, but at least three VRRP intervals and 4 seconds, or 1 second if only virtual
            servers change.
          - If the change makes the director's service worse, the director reverts it by itself.
        type: int
        default: 20
      lvs_protect_services:
        description:
          - Refuse a change that takes away a working VIP or service, unless C(lvs_accept_regressions) names it.
            Otherwise such a change only gets a warning.
          - The default is V(true) with the short form of O(lvs_cluster), and otherwise V(false).
        type: bool
      lvs_accept_regressions:
        description:
          - VIPs, services and real servers that a change may remove or take out of service. A name is a service
            as the verdict prints it (C(TCP 192.0.2.1:80), C(FWM 5)), or the C(ADDRESS:PORT) or C(ADDRESS) of a service
            or real server.
          - A rejection prints the value that accepts it. Give it with C(-e), so that it applies to one play only.
        type: list
        elements: str
        default: []
      director_confirm_within:
        description:
          - Seconds after which a director reverts a change that the controller has not confirmed. The network to the
            controller may have failed, for example. Leave at least 8 seconds more than O(director_watch).
        type: int
        default: 28
      director_force:
        description:
          - Overrides the refusals of a change that cannot reach all hosts. The playbooks then change a keyword such as
            C(virtual_router_id) although a director cannot be reached. That director returns as a second master.
        type: bool
        default: false
      director_state:
        description:
          - V(absent) stops and removes the agent, and removes the configuration, modules and sysctls. The packages
            keepalived and ipvsadm stay.
          - If the host had a C(keepalived.conf) before the first run of this role, it is restored with its mode and
            owner, and keepalived is enabled and started if it was before. A keepalived that this role never changed
            stays as it is.
        type: str
        choices: [present, absent]
        default: present
