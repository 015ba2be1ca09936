# Runs the server. It is started again only if it reports that it cannot join: its state transfer broke off, or no
# member is left to provide one. Any other exit ends the script and counts as a crash.
cannot_join=75
component=$1
set -- mariadbd --defaults-file="$PWD/my.cnf" --datadir="$PWD/db" --wsrep-on --wsrep-provider="$galera"
if [ "$(id -u)" = 0 ]; then
  # Started by root, the rsync daemon of a state transfer becomes nobody and cannot write the data.
  unprivileged='unshare --user --map-user=1000 --map-group=1000'
  if $unprivileged test -w "$PWD" 2>/dev/null; then set -- $unprivileged "$@"
  else touch db/gvwstate.dat; chown -R mysql .; set -- "$@" --user=mysql; fi
fi
# rsync reads its aliases from here.
export HOME="$PWD"

serve() {
  trap : TERM
  status=0
  sh -c 'echo $$; exec "$@"' sh "$@" 2>&1 || status=$?
  echo "exit code $status"
}

watch() {
  trap '' TERM
  read -r server
  while IFS= read -r line; do
    printf '%s\n' "$line"
    case $line in
      *'Failed to establish quorum'* | *'Will never receive state'* | *'restart required'* | *'Restart required'* | \
      *'State transfer request failed unrecoverably'* | *'SST failed'*)
        kill -KILL "$server" || :
        return $cannot_join;;
      'exit code '*) return "${line##* }";;
    esac
  done
}

# SIGTERM goes to the whole process group. The shell runs this trap once the server has stopped.
trap 'exit 0' TERM
while :; do
  # No number may be used twice, even after a power failure. gvwstate.dat needs no sync, since each start replaces it.
  echo >>starts
  sync starts
  starts=$(wc -l <starts)
  printf "$component" $((0x8000 + starts)) $starts >db/gvwstate.dat
  position=
  # After a crash, only InnoDB knows the node's position. An unfinished state transfer leaves none.
  if grep -qs "$history" db/grastate.dat && grep -q 'seqno: *-1' db/grastate.dat; then
    output=$("$@" --wsrep-recover 2>&1) || { printf '%s\n' "$output"; exit 1; }
    position=$(printf '%s\n' "$output" | sed -n 's/.*Recovered position: /--wsrep-start-position=/p')
  fi
  status=0
  serve "$@" $position | watch || status=$?
  [ $status = $cannot_join ] || exit $status
  echo 'faultline: restarting the server, because it cannot join the cluster'
  # The daemon of an unfinished state transfer outlives the server, and would block every later transfer.
  daemon=$(cat db/rsync_sst.pid 2>/dev/null) && grep -qsx rsync "/proc/$daemon/comm" && kill "$daemon" || :
  sleep 1
done
