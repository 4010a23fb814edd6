bugfixes:
  - >-
    short form - a service with ``floor`` no longer gets ``fail_open``, and one behind routers gets ``redispatch`` only with
    ``persistence_timeout``. The play warned of these keywords although you had not written them.
