#!/bin/bash
# The command selects the role: etcd, haproxy, or without one, PostgreSQL under Patroni.
set -e

if [ "$1" = etcd ]; then
  exec "$@" --data-dir etcd \
    --listen-peer-urls http://0.0.0.0:2380 --initial-advertise-peer-urls "http://$HOSTNAME:2380" \
    --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls "http://$HOSTNAME:2379"
fi

if [ "$1" = haproxy ]; then
  cat > haproxy.cfg << END
resolvers docker
  parse-resolv-conf
listen primary
  bind :5000
  timeout connect 3s
  timeout client 10m
  timeout server 10m
  option httpchk GET /primary
  default-server check port 8008 resolvers docker init-addr none on-marked-down shutdown-sessions
  server pg1 pg1:5432
  server pg2 pg2:5432
  server pg3 pg3:5432
END
  exec haproxy -W -f haproxy.cfg
fi

cat > patroni.yml << END
name: $HOSTNAME
restapi: { listen: '0.0.0.0:8008', connect_address: '$HOSTNAME:8008' }
bootstrap:
  dcs:
    ttl: $TTL
    loop_wait: 2
    retry_timeout: $(((TTL - 2) / 2))
    synchronous_mode: $SYNCHRONOUS_MODE
    postgresql:
      # Lets a deposed primary return as a standby: with pg_rewind, or else with a new copy of the data.
      use_pg_rewind: ${REWIND:-true}
      remove_data_directory_on_diverged_timelines: true
      # A commit that waits for a standby keeps its connection, even after the client has given up.
      parameters: { max_connections: 600 }
postgresql:
  listen: 0.0.0.0:5432
  connect_address: $HOSTNAME:5432
  data_dir: $PWD/data
  bin_dir: $(echo /usr/lib/postgresql/*/bin)
  basebackup: { checkpoint: fast }
  parameters: { unix_socket_directories: /tmp }
  pg_hba: [local all all trust, host all all all scram-sha-256, host replication all all scram-sha-256]
END
exec patroni patroni.yml
