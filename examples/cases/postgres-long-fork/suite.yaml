name: postgres-long-fork
defaults:
  compose: compose.yaml
  workload: list-append
entries:
  - name: unsafe
    expect: invalid
    finding: long-fork
    option: { isolation: repeatable-read }
  - name: safe
    option: { isolation: repeatable-read, reads: primary }
