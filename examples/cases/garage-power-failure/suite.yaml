name: garage-power-failure
defaults:
  compose: compose.yaml
  workload: plain-objects
entries:
  - name: unsafe
    nemesis: power
    # The seed decides what each cut takes back. With some seeds, the node stays down before a read shows a loss.
    seed: 1
    expect: invalid
    finding: read after write
  - name: safe
    compose: compose.yaml,safe.yaml
    nemesis: kill
