name: mysql-lost-update
defaults:
  compose: compose.yaml
  workload: list-append
entries:
  - name: unsafe
    expect: invalid
    finding: lost-update
  - name: safe
    compose: compose.yaml,safe.yaml
