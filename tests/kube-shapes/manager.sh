#!/bin/bash
# Stands in for the instance manager of CloudNativePG: it makes its server follow the primary that the operator names.
set -u
trap 'pg_ctl stop -m fast; exit' TERM

ask_operator() { timeout 1 bash -c 'cat < /dev/tcp/operator.peers/8000' 2> /dev/null; }
start() { pg_ctl start -o "-h '*' -k $PGHOST"; }

create() {
  initdb --no-sync
  printf '%s\n' 'host app app all scram-sha-256' 'host replication,postgres streaming_replica all trust' \
    >> "$PGDATA/pg_hba.conf"
  printf '%s\n' "CREATE USER app PASSWORD 'only-in-the-secret'" 'CREATE DATABASE app OWNER app' \
    'CREATE USER streaming_replica REPLICATION' | postgres --single
  echo "wal_keep_size = 256MB" >> "$PGDATA/postgresql.conf"
}

lead() {
  [ -e "$PGDATA" ] || create
  pg_ctl status || start
  [ ! -e "$PGDATA/standby.signal" ] || pg_ctl promote
}

follow() {
  pg_ctl stop -m immediate
  rm -rf "$PGDATA"
  pg_basebackup -h "$1.peers" -U streaming_replica -D "$PGDATA" -R -c fast --no-sync && start
}

primary=
while sleep 0.5; do
  wanted=$(ask_operator) || continue
  if [ -z "$wanted" ] || [ "$wanted" = "$primary" ]; then continue; fi
  if [ "$wanted" = "$POD_NAME" ]; then lead; else follow "$wanted"; fi && primary=$wanted
done
