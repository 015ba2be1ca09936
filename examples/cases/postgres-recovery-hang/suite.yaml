name: postgres-recovery-hang
defaults:
  compose: compose.yaml
  nemesis: disk/fsync-error
entries:
  - name: unsafe
    expect: stuck
  - name: safe
    compose: compose.yaml,safe.yaml
