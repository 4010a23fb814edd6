bugfixes:
  - >-
    The verdict, ``status`` and ``doctor`` were green for a floating IP whose clients were all refused. They now test the
    tracked port on the VIP, over TCP or DNS. ``client_port`` in ``track`` names another port, and ``client_port: 0`` none.
  - agent - a tracked check finds an application that is bound only to the VIP or to the host's own address.
