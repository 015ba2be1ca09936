# MariaDB at REPEATABLE READ, with the setting that cures lost updates. It is on by default since 11.6.2.
services:
  db:
    image: ${MARIADB_IMAGE:-mariadb:10.11.19}
    command: --innodb-snapshot-isolation=ON
    environment:
      MARIADB_ROOT_PASSWORD: example-password
    healthcheck:
      test: [CMD, mariadb-admin, ping, -h, 127.0.0.1]
      interval: 5s
      start_period: 3m
    volumes:
      - db:/var/lib/mysql

volumes:
  db:
