name: galera-crash
defaults:
  compose: compose.yaml
  nemesis: kill/all
entries:
  - name: unsafe
    expect: invalid
    finding: lost-acknowledged
  - name: safe
    compose: compose.yaml,safe.yaml
