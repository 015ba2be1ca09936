name: postgres-patroni-leader-key
defaults:
  compose: compose.yaml
  # The bug needs this sequence, and a default run plays it too rarely to find the bug every time.
  schedule: stale-arbiter
entries:
  - name: unsafe
    expect: invalid
    finding: lost-acknowledged
  - name: safe
    compose: compose.yaml,safe.yaml
