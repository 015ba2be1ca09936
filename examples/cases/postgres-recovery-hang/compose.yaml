# PostgreSQL 18 with default settings.
services:
  db:
    image: ${POSTGRES18_IMAGE:-postgres:18.6}
    restart: always
    environment:
      POSTGRES_PASSWORD: example-password
