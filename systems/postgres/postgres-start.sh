# Runs the server. The arguments are the host and the port at which it listens.
# A crash before the server has synced its lock file leaves one without a process ID, which an operator must remove.
grep -qs '^[0-9]' pg/postmaster.pid || rm -f pg/postmaster.pid
exec $as postgres -D pg -k '' -h "$1" -p "$2"
