# A Galera cluster that relies on its other nodes instead of syncing each commit.
x-node: &node
  image: ${MARIADB_IMAGE:-mariadb:10.11}
  entrypoint: bash /start.sh
  command: --innodb-flush-log-at-trx-commit=0
  restart: on-failure
  environment:
    MARIADB_ROOT_PASSWORD: example-password
  healthcheck:
    test: [CMD, mariadb-admin, ping, -h, 127.0.0.1]
    interval: 5s
    start_period: 75s
  volumes:
    - ./galera.cnf:/etc/mysql/conf.d/galera.cnf:ro
    - ./start.sh:/start.sh:ro
    - /var/lib/mysql

services:
  db1: { <<: *node, hostname: db1 }
  db2: { <<: *node, hostname: db2 }
  db3: { <<: *node, hostname: db3 }
