bugfixes:
  - >-
    In the short form, each director requested the check's page once a second, however slow it was, so a busy pool refused clients.
    With the new keyword ``max_delay_loop``, which the types ``http`` and ``https`` set to 10 s, a slow page is requested less often.
