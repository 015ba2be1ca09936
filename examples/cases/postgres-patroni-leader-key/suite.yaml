name: postgres-patroni-leader-key
defaults:
  compose: compose.yaml
entries:
  - name: unsafe
    expect: invalid
    finding: lost-acknowledged
  - name: safe
    compose: compose.yaml,safe.yaml
