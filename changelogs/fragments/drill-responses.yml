---
bugfixes:
  - >-
    drill - responses are read as the verdict reads them. A page above 256 KiB or after ``103 Early Hints`` counts as
    served, a page that is cut off counts as lost, and the size of a chunk is no longer taken for the server's name.
