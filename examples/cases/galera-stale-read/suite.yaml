name: galera-stale-read
defaults:
  compose: compose.yaml
  promise: linearizable
entries:
  - name: unsafe
    expect: invalid
    finding: stale-read
  - name: safe
    compose: compose.yaml,safe.yaml
