name: sqlite-lost-commit
defaults:
  compose: compose.yaml
  client: client.mjs
entries:
  - name: unsafe
    expect: invalid
    finding: stale-read
  - name: safe
    compose: compose.yaml,safe.yaml
