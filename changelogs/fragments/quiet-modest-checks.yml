---
bugfixes:
  - >-
    lvs-agent - a tracked application that gives errors is no longer asked twice as often as a healthy one, so a rate limit cannot keep
    its check failing. A real server that gives status 429 gets no quick retries with ``bad_response_grace``, and a site that keeps
    giving 503 gets two test requests in each round instead of twelve.
