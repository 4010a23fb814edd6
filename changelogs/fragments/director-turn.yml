---
bugfixes:
  - A warning of sudo or the output of a login no longer makes ``director_commit`` fail and revert, and is not taken for a
    host's time in incident reports.
  - The roles work with Mitogen.
  - A new version of the agent is no longer reverted on a busy director while its restart makes progress.
  - The collection uses an installed voluptuous, and no longer gives its own copy to other collections.
minor_changes:
  - A play that replaces a file that was edited on a director warns, and shows the edited values.
  - With ``--diff``, generated scripts and units are named and no longer shown.
  - A rejected change has its cause in the first line of its message, and a smaller result.
