bugfixes:
  - >-
    agent - ``slow_start`` did nothing with the default weight of 1. The agent now multiplies all weights of the service
    while a server with a small weight starts. ``check`` warns of a scheduler that ignores weights.
