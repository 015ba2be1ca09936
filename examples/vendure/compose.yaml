# Vendure on PostgreSQL. The test file prepares the database.
services:
  vendure:
    build:
      context: .
      # If VENDURE_IMAGE names an image, that is used instead of the Dockerfile.
      dockerfile_inline: ${VENDURE_IMAGE:+FROM ${VENDURE_IMAGE:-}}
    image: vendure-example
    init: true
    command: node shop/server.mjs
    environment:
      DATABASE_URL: postgres://postgres:example-password@db/postgres
      VENDURE_DISABLE_TELEMETRY: 'true'
    volumes: ['./shop:/app/shop:ro']
    ports: ['127.0.0.1::3000']
    depends_on:
      db: { condition: service_healthy }
  db:
    image: ${POSTGRES_IMAGE:-postgres:15}
    environment:
      POSTGRES_PASSWORD: example-password
    volumes: ['db:/var/lib/postgresql/data']
    healthcheck:
      test: [CMD, pg_isready, -h, 127.0.0.1]
      interval: 1s
      retries: 60

volumes:
  db:
