minor_changes:
  - The agent carries jeepney 0.10. The manual's install takes an ansible-core before 2.23, which hosts with Python 3.9 need.
