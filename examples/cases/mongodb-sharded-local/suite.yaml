name: mongodb-sharded-local
defaults:
  compose: compose.yaml
  workload: list-append
  promise: snapshot-isolation
  nemesis: none
entries:
  - name: unsafe
    option: { readConcern: local }
    expect: invalid
    finding: fractured-read
  - name: safe
    option: { readConcern: snapshot }
