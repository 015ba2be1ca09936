name: redis-cluster-power
defaults:
  compose: compose.yaml
entries:
  - name: unsafe
    nemesis: partition,power
    expect: stuck
  - name: safe
    nemesis: partition,kill
