name: valkey-planned-failover
defaults:
  compose: compose.yaml
  client: failover.mjs
  nemesis: pause,admin/failover
  faultLength: 1s
entries:
  - name: unsafe
    # A pause meets the right moment of a failover about once in 80 s.
    time: 7m
    expect: invalid
    finding: lost-acknowledged
  - name: safe
    promise: eventual
    compose: compose.yaml,safe.yaml
