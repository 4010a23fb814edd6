bugfixes:
  - lvs-agent convert - refuses an ldirectord.cf with the same virtual service twice, or with words after a real server that
    ldirectord does not understand, as ldirectord does.
