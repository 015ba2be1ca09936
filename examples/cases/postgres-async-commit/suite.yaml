name: postgres-async-commit
defaults:
  compose: compose.yaml
  nemesis: power
entries:
  - name: unsafe
    expect: invalid
    finding: lost-acknowledged
  - name: safe
    compose: compose.yaml,safe.yaml
