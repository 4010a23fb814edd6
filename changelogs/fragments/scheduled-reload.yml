---
bugfixes:
  - A time that is written to ``reload_time_file`` less than a second ahead causes its reload. It could be refused as past, or
    put off until the next day.
  - A scheduled reload is no longer lost when ``reload_time_file`` gets its next time within the same second, and no longer comes
    late when the keyword is removed and added again.
