bugfixes:
  - guard - On a director that is short of CPU, it no longer reverts a change with ``nobody holds`` while another director has the VIP.
  - site - A real server that has left its service may stay in its group. The warning ``unused-real-server`` is gone.
  - site - The refusal to change the engine together with ``advert_int`` names the line to write.
