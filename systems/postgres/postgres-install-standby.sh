# The arguments are the standby's name and how it reaches the primary, which is being installed at the same time.
end=$(($(date +%s) + 90))
until pg_isready -q -d "$2" || [ "$(date +%s)" -gt $end ]; do sleep 0.2; done
# The log is fetched, because on a busy machine a stream may stall for longer than the short wal_sender_timeout.
$as pg_basebackup -D pg -d "$2" --wal-method fetch --write-recovery-conf --checkpoint fast --no-sync
echo "primary_slot_name = '$1'" >>pg/postgresql.auto.conf
