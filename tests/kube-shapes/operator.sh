#!/bin/bash
# Names the primary on port 8000. If that is lost, it names the most advanced standby, unless /tmp/idle exists.
set -u
export PGUSER=streaming_replica PGDATABASE=postgres PGCONNECT_TIMEOUT=2
echo db-1 > /tmp/primary
node -e "net.createServer((s) => s.on('error', () => {}).end(fs.readFileSync('/tmp/primary'))).listen(8000)" &

positions() {
  for name in db-1 db-2 db-3; do
    [ "$name" = "$primary" ] ||
      psql -h "$name.peers" -At -F ' ' -c "SELECT pg_last_wal_receive_lsn() - '0/0', '$name' WHERE pg_is_in_recovery()"
  done
}

while sleep 1; do
  primary=$(cat /tmp/primary)
  if [ -e /tmp/idle ] || pg_isready -q -h "$primary.peers"; then continue; fi
  best=$(positions | sort -n | tail -n 1)
  [ -z "$best" ] || echo "${best#* }" > /tmp/primary
done
