name: postgres-predicate-skew
defaults:
  compose: compose.yaml
  workload: predicates
  promise: serializable
entries:
  - name: unsafe
    expect: invalid
    finding: predicate-write-skew
  - name: safe
    compose: compose.yaml,safe.yaml
