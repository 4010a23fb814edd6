---
bugfixes:
  - lvs-agent - a check with ``tls_verify`` no longer raises an error when the server closes without a TLS close_notify.
