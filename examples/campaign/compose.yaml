# Redis, workers and one campaign. The project needs `npm install --save-dev bullmq ioredis`. At its top, run:
#   export REVISION="$(git rev-parse HEAD)" REDIS_PASSWORD="$(openssl rand -hex 16)"
#   mkdir -p results
#   docker compose -f campaign/compose.yaml run --build --rm --user "$(id -u)" campaign
#   docker compose -f campaign/compose.yaml down
name: faultline-campaign

x-checkout: &checkout
  build:
    context: ..
    dockerfile: campaign/Dockerfile
    args:
      NODE_IMAGE: ${NODE_IMAGE:-node:26}
      REVISION: ${REVISION:?set it to the commit under test}
  init: true
  environment:
    FAULTLINE_QUEUE: redis://:${REDIS_PASSWORD:?set it to a password of letters and digits}@redis:6379

services:
  redis:
    image: ${REDIS_IMAGE:-redis:7}
    # Redis must never evict a chunk, and must still have it after a restart.
    command: [redis-server, --requirepass, '${REDIS_PASSWORD}', --maxmemory-policy, noeviction, --appendonly, 'yes']
    environment:
      REDISCLI_AUTH: ${REDIS_PASSWORD}
    healthcheck:
      test: redis-cli ping | grep -q PONG
      interval: 2s
      retries: 30
    # For workers on other machines, set REDIS_LISTEN to a private address and port. The traffic is not encrypted.
    ports: ['${REDIS_LISTEN:-127.0.0.1:}:6379']
    volumes: ['queue:/data']
    restart: unless-stopped

  worker:
    <<: *checkout
    command: [worker, --jobs, '${WORKER_THREADS:-2}']
    deploy:
      replicas: ${WORKERS:-2}
    depends_on:
      redis: { condition: service_healthy }
    restart: unless-stopped
    stop_grace_period: 1m # a worker finishes its chunks first

  campaign:
    <<: *checkout
    command: [test, --suite, faultline.suite.yaml, --budget, 45m, --junit, results/junit.xml]
    depends_on:
      redis: { condition: service_healthy }
      worker: { condition: service_started }
    volumes: ['../results:/checkout/results']

volumes:
  queue:
