minor_changes:
  - >-
    ``type: redis`` follows the primary of Redis or Valkey, as a service and in ``track``.
  - >-
    ``one_primary`` is a keyword of any service, tracked check and script, and the default for databases. A hiccup or a
    refused login moves no client, a second primary gets none and is critical, and linked directors agree on the primary.
    A pair of MySQL servers that both accept writes raises no alarm, and its clients do not fail back by themselves.
