services:
  api:
    build:
      context: .
      # If REDLOCK_IMAGE names an image, that is used instead of the Dockerfile.
      dockerfile_inline: ${REDLOCK_IMAGE:+FROM ${REDLOCK_IMAGE:-}}
    init: true
    command: node api.mjs
    environment:
      REDIS_URL: redis://redis
      LEASE_MS: ${LEASE_MS:-10000}
    volumes: ['./api.mjs:/app/api.mjs:ro']
    ports: ['127.0.0.1::3000']
    deploy: { replicas: 2 }
    depends_on: [redis]
  redis:
    image: ${REDIS_IMAGE:-redis:7}
    command: redis-server --protected-mode no
