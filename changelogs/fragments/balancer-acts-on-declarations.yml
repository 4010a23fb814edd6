bugfixes:
  - A drained server keeps its connections when its health page begins to give errors, as in a graceful stop. So does a server that has
    weight 0, or that has left the file or DNS before its errors began. ``bad_response_timeout`` used to reset them after 24 seconds.
