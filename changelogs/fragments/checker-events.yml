bugfixes:
  - lvs-agent - without SNMP the checker no longer sends a message for each real server that changes, which slowed
    down a stop with many servers.
  - lvs-agent - a VRRP process that is started again after a crash finds its modules loaded. Before, on a busy director
    its first advert could come so late that the other director took over.
