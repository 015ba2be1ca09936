name: rabbitmq-mirrored-queue
defaults:
  compose: compose.yaml
entries:
  - name: unsafe
    option: { queue: mirrored }
    expect: invalid
    finding: lost-acknowledged
  - name: safe
    compose: safe.yaml
    option: { queue: quorum }
