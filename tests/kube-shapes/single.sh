#!/bin/bash
# Starts one server from the variables that the official image and Bitnami's have in common.
set -eu
if [ "$(id -u)" = 0 ]; then
  install -d -o postgres -m 700 "$PGDATA" ${POSTGRES_INITDB_WALDIR:+"$POSTGRES_INITDB_WALDIR"}
  exec setpriv --reuid postgres --regid postgres --clear-groups "$0"
fi
if [ ! -e "$PGDATA/PG_VERSION" ]; then
  initdb --no-sync --username postgres ${POSTGRES_INITDB_WALDIR:+--waldir "$POSTGRES_INITDB_WALDIR"} \
    --pwfile <(echo "${POSTGRES_PASSWORD:-$(cat "$POSTGRES_PASSWORD_FILE")}")
  echo 'host all all all scram-sha-256' >> "$PGDATA/pg_hba.conf"
fi
chmod 700 "$PGDATA"
exec postgres -h '*' -k /tmp
