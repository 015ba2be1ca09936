name: redis-atomic-migration
defaults:
  compose: compose.yaml
  client: migrate.mjs
  nemesis: slow/all-delay,partition,admin
  faultLength: 1s
entries:
  - name: unsafe
    # A fault meets the right moment of a migration about once in 75 s.
    time: 6m
    expect: invalid
    finding: lost-acknowledged
  - name: safe
    promise: eventual
    compose: compose.yaml,safe.yaml
