bugfixes:
  - >-
    agent - a master that had lost most of its real servers kept the VIP and sent all clients to the rest, although a
    linked backup reached them all. It now yields to that backup.
