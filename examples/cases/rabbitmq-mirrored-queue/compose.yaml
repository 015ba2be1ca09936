# Two RabbitMQ nodes with a policy that mirrors every classic queue.
x-rabbitmq: &rabbitmq
  image: ${RABBITMQ_IMAGE:-rabbitmq:3-management}
  environment:
    RABBITMQ_ERLANG_COOKIE: example-cookie
    # Drops a silent node after about 4 s instead of a minute.
    RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: -kernel net_ticktime 4 -kernel net_setuptime 3
  healthcheck:
    test: [CMD, bash, -c, ': > /dev/tcp/127.0.0.1/5672']
    interval: 5s
    start_period: 5m
  volumes:
    - ./rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf:ro
    - ./definitions.json:/etc/rabbitmq/definitions.json:ro

services:
  rabbit1:
    <<: *rabbitmq
    hostname: rabbit1
  rabbit2:
    <<: *rabbitmq
    hostname: rabbit2
