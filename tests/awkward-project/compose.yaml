# Everything that makes a project hard to copy.
x-service: &service
  image: ${REDIS_IMAGE}
  restart: always
  environment:
    REDIS_PASSWORD: ${REDIS_PASSWORD}
    REDISCLI_AUTH: ${REDIS_PASSWORD}

services:
  db:
    <<: *service
    container_name: ${COMPOSE_PROJECT_NAME}-main
    user: root
    # Writes to its configuration file, and prints its password.
    command: sh -exc 'echo "# started" >> /etc/db.conf; exec redis-server /etc/db.conf --requirepass "$$REDIS_PASSWORD"'
    ports: ['127.0.0.1::6379']
    volumes: ['./db.conf:/etc/db.conf', './data:/data']
    healthcheck: { test: redis-cli ping, interval: 1s, retries: 30 }
  replica:
    <<: *service
    command: >-
      redis-server --replicaof ${COMPOSE_PROJECT_NAME}-main 6379
      --requirepass ${REDIS_PASSWORD} --masterauth ${REDIS_PASSWORD}
    tmpfs: ['/tmp:mode=1777']
    deploy: { replicas: 2 }
    depends_on:
      fill: { condition: service_completed_successfully }
  fill:
    <<: *service
    restart: 'no'
    command: redis-cli -e -h store set filled yes
    links: ['proxy:store']
    depends_on:
      proxy: { condition: service_healthy }
  proxy:
    <<: *service
    command:
      - node
      - -e
      - net.createServer((client) => stream.pipeline(client, net.connect(6379, 'db'), client, () => {})).listen(6379)
    healthcheck: { test: redis-cli ping, interval: 1s, retries: 30 }
    depends_on:
      db: { condition: service_healthy }
  exporter:
    <<: *service
    user: root
    command: sh /exporter/run.sh
    volumes: ['./exporter:/exporter']
    network_mode: service:db
