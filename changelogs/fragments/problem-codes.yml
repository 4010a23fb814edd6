---
minor_changes:
  - "``lvs-agent status --check`` is a Nagios plugin, and ``lvs-agent explain`` knows every run-time code."
  - The status, its page and the metrics have one list of problems. A server that is down, failing, drained or not checked yet is
    now a warning in all of them, and a withdrawn VIP is critical. ``lvs-agent doctor`` exits with 1 or 2 for them. Install the
    bundled alert rules again, because the earlier ones would fire during maintenance.
  - The guard reverts a change after which the kernel refuses a service, address or route, or checks cannot be made.
bugfixes:
  - "``lvs-agent doctor`` reports every problem of ``status``, with the same severity."
  - A dead routing daemon, a tracked check that cannot be made, and forwarding that is off on the interface of NAT servers are
    problems. The verdict does not count a director whose routes reach no router.
  - The status gives a drained server the weight that it has in the kernel.
