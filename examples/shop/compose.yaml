# A shop with seven bugs. FIXED=all switches to their fixes, and FIXED=stock,charges to two of them.
x-shop: &shop
  build:
    context: .
    # If SHOP_IMAGE names an image, that is used instead of the Dockerfile.
    dockerfile_inline: ${SHOP_IMAGE:+FROM ${SHOP_IMAGE:-}}
  init: true
  environment:
    DATABASE_URL: postgres://postgres:example-password@db/postgres
    REDIS_URL: redis://redis
    FIXED: ${FIXED:-}
  restart: unless-stopped
  depends_on:
    migrate: { condition: service_completed_successfully }
    db: { condition: service_healthy }
    redis: { condition: service_healthy }

services:
  api:
    <<: *shop
    command: node api.js
    ports: ['127.0.0.1::3000']
    deploy: { replicas: 2 }
  worker:
    <<: *shop
    command: node worker.js
  migrate:
    <<: *shop
    command: node migrate.js
    restart: 'no'
    depends_on:
      db: { condition: service_healthy }
  db:
    image: ${POSTGRES_IMAGE:-postgres:15}
    environment:
      POSTGRES_PASSWORD: example-password
    volumes: ['db:/var/lib/postgresql/data']
    restart: unless-stopped
    healthcheck:
      test: [CMD, pg_isready, -h, 127.0.0.1]
      interval: 1s
      retries: 60
  redis:
    image: ${REDIS_IMAGE:-redis:7}
    command: redis-server --protected-mode no --appendonly yes
    volumes: ['redis:/data']
    restart: unless-stopped
    healthcheck:
      test: [CMD, redis-cli, ping]
      interval: 1s
      retries: 60

volumes:
  db:
  redis:
