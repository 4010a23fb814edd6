# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explanations of the findings about scripts on this host."""

from __future__ import annotations

CATALOGUE = r"""
@ unusable-script
The script exists on this machine but is not run. Its user does not exist or may not run it, it has no #! line, or
enable_script_security forbids it. With enable_script_security, a script without a user is not run if there is
neither script_user nor a system user keepalived_script. As in keepalived, the instance or server that uses the
script continues without it. An instance therefore stays in service, even if the script would have failed.
  vrrp_script check {
-     script /etc/keepalived/unusable.sh
+     script /etc/keepalived/check.sh
+     user nobody
  }

@ bad-track-check
A vrrp_track_check needs at least one condition that the agent can test: a check over the network with its
connect_port, the name of a systemd unit, or the quorum of a virtual server in this file. It must not test the virtual
address of an instance that tracks it. Scripts, files and BFD sessions have their own keywords.
  @lvs_agent vrrp_track_check web {
  @lvs_agent     interval 0.2
+ @lvs_agent     unit nginx
  @lvs_agent }

@ bad-run
run names systemd units that start on the host that gets the VIPs, and stop before they leave it. Each unit belongs to
one instance or sync group. That cannot have active_active, finish_timeout or the priority 255.
  vrrp_instance VI_1 {
      ... interface and VRID
-     @lvs_agent run /usr/sbin/postfix
+     @lvs_agent run postfix
      ... VIP
  }

@ started-by-notify
The notify scripts run a service only on the master, and the instance tracks that service. So each backup fails the
check, and does not take over when the master's service dies. With run, the agent starts and stops the unit, and checks
it only on the master.
- vrrp_script mail {
-     script "/bin/sh /etc/keepalived/check.sh postfix"
- }
  vrrp_instance VI_1 {
      ... interface and VRID
-     notify_master "/etc/keepalived/check.sh start postfix"
-     notify_backup "/etc/keepalived/check.sh stop postfix"
-     track_script {
-         mail
-     }
+     @lvs_agent run postfix
      ... VIP
  }

@ script-without-shell
keepalived and the agent start a script directly, not through a shell. A |, && or > is passed to the first program as
an argument, so the later commands do not run and do not affect the result.
  vrrp_script web {
-     script "/usr/bin/curl -s http://localhost/ | grep -q ok"
+     script "/bin/sh -c 'curl -s http://localhost/ | grep -q ok'"
  }

@ verify-without-acquire
A master runs verify to see whether its acquire command has had its effect, and runs acquire again if not. Alone,
verify could only fail.
  vrrp_instance VI_1 {
      ... interface and VRID
+     @lvs_agent acquire "/etc/keepalived/check.sh acquire"
      @lvs_agent verify "/etc/keepalived/check.sh verify"
      ... VIP
  }

@ send-before-acquire
With send_from_vip, a new master sends from the VIP as soon as it has the address. Its acquire command would do so too,
before the cloud leads the VIP to this host, and could never succeed.
  vrrp_instance VI_1 {
      ... interface and VRID
      @lvs_agent acquire "/etc/keepalived/check.sh acquire"
-     @lvs_agent send_from_vip
      ... VIP
  }

@ no-packet-filter
vrrp_strict, strict_mode and no_accept drop packets to the VIPs on a director that does not own them.
The agent needs nft for that, from the package nftables, which is not installed on this machine. Its instances stay
in FAULT until it is installed. keepalived needs no such program.
- global_defs {
-     vrrp_strict
- }
  ... instance VI_1
"""
