name: redlock-lost-update
defaults:
  app: cart.faultline.mjs
entries:
  - name: unsafe
    compose: compose.yaml
    expect: invalid
    finding: cart
  - name: safe
    compose: compose.yaml,safe.yaml
