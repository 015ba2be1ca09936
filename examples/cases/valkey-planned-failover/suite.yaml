name: valkey-planned-failover
defaults:
  compose: compose.yaml
  client: failover.mjs
  nemesis: pause,partition,admin
  faultLength: 1s
entries:
  - name: unsafe
    time: 2m
    expect: invalid
    finding: lost-acknowledged
  - name: safe
    promise: eventual
    compose: compose.yaml,safe.yaml
