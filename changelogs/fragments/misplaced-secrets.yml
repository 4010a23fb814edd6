---
security_fixes:
  - >-
    An error no longer prints a password that stands in the wrong place, such as a block that is indented one level too deep. Messages and
    diffs also mask the password of a URL.
