# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explanations of the findings about the values of keywords."""

from __future__ import annotations

CATALOGUE = r"""
@ missing-value
The keyword needs a value. keepalived stops with an error, and some releases crash.
  vrrp_instance VI_1 {
-     advert_int
+     advert_int 1
  }

@ empty-value
The value is an empty string.
  global_defs {
-     router_id ""
+     router_id lb1
  }

@ extra-words
The line has more values than the keyword accepts. keepalived ignores the additional ones.
  vrrp_instance VI_1 {
-     nopreempt yes
+     nopreempt
  }

@ extra-name
A block has only one name. If there are more words after it, keepalived skips the whole block.
- vrrp_instance VI 1 {
- }
+ vrrp_instance "VI 1" {
+ }

@ bad-request
The request of an HTTP or gRPC check or of a probe would be invalid, or could never get the expected response.
  virtual_server 10.0.0.1 80 {
      real_server 10.1.0.1 80 {
          HTTP_GET {
              url {
                  path /
-                 @lvs_agent header Host www.example.com
+                 virtualhost www.example.com
              }
          }
      }
  }

@ bad-value
The keyword does not accept this type of value.
  virtual_server 10.0.0.1 80 {
      real_server 10.1.0.1 80 {
          HTTP_GET {
              url {
-                 status_code 99
+                 status_code 200-299
              }
          }
      }
  }

@ out-of-range
The number is outside the range that keepalived accepts. keepalived reports that and uses its default instead.
  vrrp_instance VI_1 {
-     virtual_router_id 256
+     virtual_router_id 255
  }

@ not-a-number
A decimal number is required, without a unit. Only durations can have a decimal point. Hexadecimal numbers are not
accepted.
  vrrp_instance VI_1 {
-     advert_int 1s
+     advert_int 1
  }

@ too-many-decimals
Durations have a precision of one microsecond. Further decimal places are rounded.
  vrrp_instance VI_1 {
-     preempt_delay 0.0000004
+     preempt_delay 0.000001
  }

@ zero-ignored
The file that distributions install contains vrrp_garp_interval 0 and vrrp_gna_interval 0. keepalived refuses the 0 and
uses its default, which is no delay at all. Deleting the line changes nothing.
  global_defs {
-     vrrp_garp_interval 0
+     vrrp_garp_interval 0.001
  }

@ not-a-truth-value
The keyword accepts true, on, yes, false, off or no. Without a value it means true.
  global_defs {
-     vrrp_strict 1
+     vrrp_strict on
  }

@ unknown-value
The keyword accepts only certain words, and this is not one of them. Most are case-sensitive.
  vrrp_instance VI_1 {
-     state Master
+     state MASTER
  }

@ unknown-option
The line accepts only certain options, and this is not one of them.
  vrrp_instance VI_1 {
      virtual_ipaddress {
-         10.0.0.1 on eth0
+         10.0.0.1 dev eth0
      }
  }

@ duplicate-option
The line has the same option twice.
  vrrp_instance VI_1 {
      virtual_ipaddress {
-         10.0.0.1 dev eth0 dev eth1
+         10.0.0.1 dev eth1
      }
  }

@ bad-address
An IPv4 or IPv6 address is required. Host names are not resolved.
- virtual_server www.example.org 80 {
- }
+ virtual_server 192.0.2.1 80 {
+ }

@ bad-prefix
A prefix length is 0 to 32 for IPv4 and 0 to 128 for IPv6.
  static_ipaddress {
-     10.0.0.1/33 dev eth0
+     10.0.0.1/24 dev eth0
  }

@ bad-range
The range ends before it starts, or its two ends do not match.
  virtual_server_group G {
-     10.0.0.9-3 80
+     10.0.0.3-9 80
  }

@ bad-mac
The MAC address of an interface cannot be a multicast address (the lowest bit of the first octet is set).
  vrrp_instance VI_1 {
-     use_vmac 01:00:5e:00:00:01
+     use_vmac 02:00:5e:00:00:01
  }

@ not-multicast
A multicast address is required.
  global_defs {
-     vrrp_mcast_group4 10.0.0.18
+     vrrp_mcast_group4 224.0.0.18
  }

@ not-hexadecimal
Bytes are written as pairs of hexadecimal digits.
  virtual_server 10.0.0.1 53 {
      real_server 10.1.0.1 53 {
          UDP_CHECK {
-             payload hello
+             payload 68656c6c6f
          }
      }
  }

@ too-long
The value is longer than the kernel or keepalived accepts (15 characters for the name of an interface).
  vrrp_instance VI_1 {
-     interface a_very_long_interface
+     interface eth0
  }

@ unquoted-arguments
Only the first word of a script line is the command. The following words are used as the user and group that run
it, or are ignored. Put the command with its arguments in quotes.
  vrrp_script chk {
-     script /usr/bin/killall -0 haproxy
+     script "/usr/bin/killall -0 haproxy"
  }

@ duplicate-keyword
The block contains the same keyword twice. Usually the last one applies; for scripts, `version` and a few others the
first one, as the message says. keepalived usually reports nothing.
  vrrp_instance VI_1 {
-     priority 100
      priority 150
  }

@ duplicate-block
A block that should occur only once in a file is there twice. The settings of both apply.
  global_defs {
      router_id lb1
+     vrrp_version 3
  }
- global_defs {
-     vrrp_version 3
- }

@ missing-keyword
The block has no effect, or is dangerous, without this keyword. keepalived removes the block, or the part that it
protects.
  vrrp_script chk {
+     script "/usr/bin/pgrep haproxy"
      interval 2
  }

@ no-preference
A rule without a preference gets a number from 16384 on, which is rarely the right position.
  static_rules {
-     from 10.0.0.1 table 9
+     from 10.0.0.1 table 9 preference 100
  }

@ two-actions
A rule can have only one action: table, goto, nop, l3mdev, blackhole, unreachable or prohibit.
  static_rules {
-     from 10.0.0.1 table 9 type blackhole preference 1
+     from 10.0.0.1 type blackhole preference 1
  }
"""
