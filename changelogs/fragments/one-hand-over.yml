---
minor_changes:
  - >-
    director_standby - the states ``master`` and ``elected`` and the options ``routers`` and ``duration`` move single virtual routers for a
    limited time. ``upgrade`` now uses the module as ``maintain`` does, so an agent hands over its connections before keepalived replaces it.
bugfixes:
  - >-
    playbooks - a mapping or a list in a variable that takes a number, a boolean or a choice is refused without its content, which Ansible's
    own error would print.
  - >-
    upgrade - with three directors and ``nopreempt``, the undoing of a harmful move could give the VIP to the other backup instead of the
    former master. The play also warns if it cannot undo a move.
  - >-
    playbooks - for a host that cannot be examined, the advice says whether to repair ssh, sudo or Python.
