---
bugfixes:
  - Real servers of a C(virtual_server_group) get the port and the address family that its members share. Their checks used port 0
    and always failed. A check without any port gets the warning C(check-without-port).
