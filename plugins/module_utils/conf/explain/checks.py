# Copyright (c) 2026, lvs.cluster authors
# SPDX-License-Identifier: GPL-3.0-or-later
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)

"""Explanations of the findings about the checks of real servers."""

from __future__ import annotations

CATALOGUE = r"""
@ bad-regex
PCRE2 cannot compile the regular expression for a body or a response, or does not accept its options, so the check
could never succeed. This is a warning if PCRE2 is not installed on the machine (such as a controller), because the
expression cannot be tested there. An agent without PCRE2 refuses the file, because no other engine treats all
expressions in the same way.
  virtual_server 10.0.0.1 80 {
      protocol TCP
      real_server 10.0.0.2 80 {
-         @lvs_agent SIMPLETCP_CHECK { receive "(+OK" }
+         @lvs_agent SIMPLETCP_CHECK { receive "[+]OK" }
      }
  }

@ lost-backslash
One level of backslashes is removed when the file is read, in keepalived too: \d in the file becomes the letter d
in the expression, and \\d becomes \d, a digit. In YAML, write the backslash once.
  virtual_server 10.0.0.1 80 {
      protocol TCP
      real_server 10.0.0.2 80 {
          HTTP_GET {
              url {
                  path /
-                 regex "^load \d+$"
+                 regex "^load \\d+$"
              }
          }
      }
  }

@ check-without-port
A check connects to its connect_port, else to the port of the real server, else to that of the virtual server. A
virtual server for a group or a firewall mark has no port. Without any of the three, the real server is always down.
  virtual_server fwmark 1 {
      real_server 10.0.0.2 {
          TCP_CHECK {
+             connect_port 80
          }
      }
  }

@ no-data-path
With data_path, a check connects to the virtual server's own address, and a private IPVS service with its own
firewall mark forwards the packets to this one real server, in the same way as the packets of clients. That also
detects a server that has lost the VIP. It requires a real server that has the address (DR or TUN, not
NAT), a single address and port, and a source address of the same family.
  virtual_server 10.0.0.1 80 {
      protocol TCP
-     lvs_method NAT
+     lvs_method DR
      real_server 10.0.0.2 80 {
          TCP_CHECK {
              @lvs_agent data_path
          }
      }
  }

@ interrupted-handshake
MySQL and MariaDB start each connection with a greeting. A client that then disconnects has interrupted the
handshake. After max_connect_errors (100) of these in a row without a login from the same address, the server
refuses that address with error 1129. A check that only connects still succeeds, but all other checks and all
clients behind this address fail. MYSQL_CHECK completes its handshakes. With a login it also resets the counter, so
that other checks can connect in between.
  virtual_server 10.0.0.1 3306 {
      protocol TCP
      lvs_sched rr
      lvs_method NAT
      real_server 10.1.0.1 3306 {
-         TCP_CHECK {
-         }
+         @lvs_agent MYSQL_CHECK {
+         @lvs_agent }
      }
  }

@ bad-digest
The digest must be the MD5 checksum of a page, with 32 hexadecimal digits. genhash prints it.
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
      real_server 10.1.0.1 80 {
          HTTP_GET {
              url {
                  path /
-                 digest 1234
+                 digest 0123456789abcdef0123456789abcdef
              }
          }
      }
  }

@ relative-path
A path must start with a slash. Servers answer other paths with an error.
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
      real_server 10.1.0.1 80 {
          HTTP_GET {
              url {
-                 path index.html
+                 path /index.html
              }
          }
      }
  }

@ offset-range
The regular expression can match only between the two offsets, and there is nothing between them.
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
      real_server 10.1.0.1 80 {
          HTTP_GET {
              url {
                  path /
                  regex ok
-                 regex_min_offset 9
-                 regex_max_offset 3
+                 regex_min_offset 3
+                 regex_max_offset 9
              }
          }
      }
  }

@ length-range
No reply can fit both limits of the length. The maximum is 255 unless max_reply_length sets a larger one.
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
      real_server 10.1.0.1 80 {
          UDP_CHECK {
              require_reply
-             min_reply_length 300
+             min_reply_length 30
          }
      }
  }

@ alpha-without-check
With alpha, a server stays down until its checks have succeeded. This server has no checks, so it stays down
forever.
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
      alpha
      real_server 10.1.0.1 80 {
+         TCP_CHECK {
+         }
      }
  }

@ two-dynamic-checks
Two scripts with misc_dynamic set the weight of the same server, so they overwrite each other's value.
  virtual_server 10.0.0.1 80 {
      ... rr, NAT and TCP
      real_server 10.1.0.1 80 {
          MISC_CHECK {
              misc_path /bin/a
              misc_dynamic
          }
-         MISC_CHECK {
-             misc_path /bin/a
-             misc_dynamic
-         }
      }
  }

@ dns-pool-check
A server from DNS gets clients after its first passed check, so a dns_pool needs a check that connects to the server.
MISC_CHECK, FILE_CHECK and BFD_CHECK do not know its address.
  virtual_server 10.0.0.1 80 {
      protocol TCP
      @lvs_agent dns_pool web.example.com {
      @lvs_agent     network 10.1.0.0/24
+     @lvs_agent     TCP_CHECK {
+     @lvs_agent     }
      @lvs_agent }
  }

@ dns-pool-name
A dns_pool has a full DNS name, without a port. An address belongs in a real_server.
  virtual_server 10.0.0.1 80 {
      protocol TCP
-     @lvs_agent dns_pool web.example.com:80 {
+     @lvs_agent dns_pool web.example.com {
      @lvs_agent     network 10.1.0.0/24
      @lvs_agent     TCP_CHECK {
      @lvs_agent     }
      @lvs_agent }
  }
"""
