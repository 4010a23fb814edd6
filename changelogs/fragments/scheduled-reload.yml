---
bugfixes:
  - A time that is written to ``reload_time_file`` less than a second ahead causes its reload. It could be refused as past, or
    put off until the next day.
