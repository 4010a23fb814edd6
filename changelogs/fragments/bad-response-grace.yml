bugfixes:
  - >-
    In the short form, a server whose check got errors for a second lost its sticky clients for good. With the new keyword
    ``bad_response_grace``, which the types ``http`` and ``https`` set to 4 s, only new clients avoid it at first.
