# MySQL with its default isolation level, REPEATABLE READ.
services:
  db:
    image: ${MYSQL_IMAGE:-mysql:9}
    environment:
      MYSQL_ROOT_PASSWORD: example-password
    healthcheck:
      test: [CMD, mysqladmin, ping, -h, 127.0.0.1]
      interval: 5s
      start_period: 3m
    volumes:
      - db:/var/lib/mysql

volumes:
  db:
