# PostgreSQL with an asynchronous streaming replica.
x-postgres: &postgres
  image: ${POSTGRES_IMAGE:-postgres:15}
  restart: always
  environment:
    POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:-example-password}
  healthcheck:
    test: [CMD, pg_isready, -h, 127.0.0.1]
    interval: 3s
    retries: 60

services:
  db:
    <<: *postgres
    ports: ['127.0.0.1::5432']
    volumes:
      - db:/var/lib/postgresql/data
      - ./allow-replication.sh:/docker-entrypoint-initdb.d/allow-replication.sh
  replica:
    <<: *postgres
    user: postgres
    command:
      - sh
      - -ec
      - |
        if [ ! -s "$$PGDATA/PG_VERSION" ]; then
          PGPASSWORD="$$POSTGRES_PASSWORD" pg_basebackup -h db -D "$$PGDATA" -R -c fast
        fi
        chmod 700 "$$PGDATA"
        exec postgres
    volumes:
      - replica:/var/lib/postgresql/data
    depends_on:
      db: { condition: service_healthy }

volumes:
  db:
  replica:
