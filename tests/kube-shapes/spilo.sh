#!/bin/bash
# Like Spilo, it starts as root, and writes Patroni's configuration from the operator's variables.
set -eu
install -d -o postgres "$PGROOT"
cat > /run/postgres.yml << END
scope: $SCOPE
name: $HOSTNAME
kubernetes: { namespace: $POD_NAMESPACE, labels: $KUBERNETES_LABELS, role_label: $KUBERNETES_ROLE_LABEL }
restapi: { listen: '0.0.0.0:8008', connect_address: '$POD_IP:8008' }
bootstrap:
  dcs: { ttl: 20, loop_wait: 2, retry_timeout: 8, synchronous_mode: true }
  pg_hba: [host all all all md5, host replication all all md5]
postgresql:
  listen: 0.0.0.0:5432
  connect_address: $POD_IP:5432
  data_dir: $PGROOT/data
  pgpass: /tmp/pgpass
  remove_data_directory_on_diverged_timelines: true
  parameters: { unix_socket_directories: /tmp, wal_keep_size: 256MB }
  authentication:
    superuser: { username: $PGUSER_SUPERUSER, password: $PGPASSWORD_SUPERUSER }
    replication: { username: $PGUSER_STANDBY, password: $PGPASSWORD_STANDBY }
END
HOME=/tmp exec setpriv --reuid postgres --regid postgres --clear-groups patroni /run/postgres.yml
