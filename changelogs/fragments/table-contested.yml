bugfixes:
  - >-
    agent - the status was green while another program, such as kube-proxy, deleted services from the IPVS table again
    and again. It now has the problem ``table-contested``, and the agent repairs the table every 2 s meanwhile.
