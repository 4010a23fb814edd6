---
bugfixes:
  - lvs-agent - a notify script that has hung for a minute no longer delays ``notify_master`` by 30 seconds.
  - lvs-agent - ``kernel_rx_buf_size`` only enlarges the receive buffer, because a small one loses adverts on a busy segment.
