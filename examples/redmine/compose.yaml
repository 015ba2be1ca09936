# Debian's Redmine on PostgreSQL. The test file prepares the database.
services:
  redmine:
    image: redmine-example
    build:
      context: .
      # If REDMINE_IMAGE names an image, that is used instead of the Dockerfile.
      dockerfile_inline: ${REDMINE_IMAGE:+FROM ${REDMINE_IMAGE:-}}
    environment:
      DATABASE_URL: postgres://postgres:example-password@db/postgres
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
