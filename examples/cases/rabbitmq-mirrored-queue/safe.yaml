# Three RabbitMQ nodes, so that a quorum queue keeps its majority when one fails. Use it in place of compose.yaml.
x-rabbitmq: &rabbitmq
  image: ${RABBITMQ_IMAGE:-rabbitmq:3-management}
  environment:
    RABBITMQ_ERLANG_COOKIE: example-cookie
  healthcheck:
    test: [CMD, bash, -c, ': > /dev/tcp/127.0.0.1/5672']
    interval: 5s
    start_period: 5m
  volumes:
    - ./safe.conf:/etc/rabbitmq/rabbitmq.conf:ro
    - ./definitions.json:/etc/rabbitmq/definitions.json:ro

services:
  rabbit1:
    <<: *rabbitmq
    hostname: rabbit1
  rabbit2:
    <<: *rabbitmq
    hostname: rabbit2
  rabbit3:
    <<: *rabbitmq
    hostname: rabbit3
