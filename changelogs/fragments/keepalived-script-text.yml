---
bugfixes:
  - With keepalived up to 2.3.1 as the engine, apostrophes in the arguments of a script were lost, and so were backslashes in a tracked
    ``unit`` or ``path``. They now arrive unchanged with every version.
