name: mariadb-phantom
defaults:
  compose: compose.yaml
  workload: predicates
  statements: select,select-for-update
entries:
  - name: unsafe
    expect: invalid
    finding: phantom
  - name: safe
    compose: compose.yaml,safe.yaml
