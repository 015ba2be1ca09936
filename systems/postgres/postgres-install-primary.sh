# The arguments are the names of the two accounts, and then the standbys. Each standby gets a slot, so that the log that
# it misses during a fault is kept. The input is added to the server's configuration.
name=$1
replicator=$2
shift 2
$as initdb -D pg -U postgres -A reject --no-locale --no-sync
cat >>pg/postgresql.conf
echo "host $name $name all password" >pg/pg_hba.conf
[ $# = 0 ] || echo "host replication $replicator all password" >>pg/pg_hba.conf
{
  echo "CREATE USER $name PASSWORD '$name'"
  echo "CREATE DATABASE $name OWNER $name"
  [ $# = 0 ] || echo "CREATE USER $replicator REPLICATION PASSWORD '$replicator'"
  for standby; do echo "SELECT pg_create_physical_replication_slot('$standby', true)"; done
} | $as postgres --single -F -D pg -c exit_on_error=on -c synchronous_commit=local postgres
