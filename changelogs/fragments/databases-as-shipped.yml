minor_changes:
  - >-
    agent - ``PGSQL_CHECK`` and ``MYSQL_CHECK`` use TLS where the server offers it, and go on without it where it is
    broken. ``tls``, ``tls_verify``, ``tls_ca``, ``tls_name``, ``tls_certificate`` and ``tls_key`` configure it.
  - >-
    short form - ``patroni: true`` also works if Patroni's REST API uses TLS (``tls_fallback`` in ``HTTP_GET``). An
    ``SSL_GET`` beside it takes the place of that check, unless it names another port or address.
bugfixes:
  - agent - ``MYSQL_CHECK`` logs in to MySQL 8 and 9 with the default ``caching_sha2_password``, also after a restart.
  - agent - ``PGSQL_CHECK`` logs in under ``hostssl``, and with a password that SCRAM normalises.
  - >-
    agent - with ``type: mysql`` or ``no_row_is_standby``, a node of Galera or Group Replication that has lost the quorum
    no longer keeps the clients.
  - >-
    short form - ``type: postgresql`` with ``login`` prefers a server that accepts writes to one with
    ``default_transaction_read_only``.
