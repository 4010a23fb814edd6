---
minor_changes:
  - >-
    playbooks - A play that changes many real servers needs much less CPU time on the controller, and prints far fewer lines ``skipping``,
    because the real servers no longer pass through the stages of the directors.
