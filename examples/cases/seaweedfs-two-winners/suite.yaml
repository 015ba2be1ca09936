name: seaweedfs-two-winners
defaults:
  compose: compose.yaml
  workload: consensus
entries:
  - name: unsafe
    # The bug needs this sequence, and a default run plays it only once.
    schedule: longest-pause
    time: 5m
    expect: invalid
    finding: two-decisions
  - name: safe
    nemesis: none
