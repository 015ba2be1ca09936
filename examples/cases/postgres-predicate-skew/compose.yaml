# One PostgreSQL server whose transactions run at REPEATABLE READ.
services:
  db:
    image: ${POSTGRES_IMAGE:-postgres:15}
    command: postgres -c 'default_transaction_isolation=repeatable read'
    environment:
      POSTGRES_PASSWORD: example-password
    healthcheck:
      test: [CMD, pg_isready, -h, 127.0.0.1]
      interval: 5s
      start_period: 3m
    volumes:
      - db:/var/lib/postgresql/data

volumes:
  db:
