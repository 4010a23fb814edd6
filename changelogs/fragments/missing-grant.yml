minor_changes:
  - PGSQL_CHECK - If the account may not connect to the database, the check's message names the missing privilege.
