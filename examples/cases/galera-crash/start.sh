# Starts a Galera node. The image neither founds a cluster nor recovers a node's position after a crash.
state=/var/lib/mysql/grastate.dat
# A crash while tc.log is created or removed leaves it without its header, and MariaDB would never start again.
log=/var/lib/mysql/tc.log
if [ -f $log ] && [ "$(od -An -tx1 -N4 $log)" != ' fe 23 05 74' ]; then rm $log; fi
if [ ! -d /var/lib/mysql/mysql ]; then
  if [ "$HOSTNAME" = db1 ]; then set -- "$@" --wsrep-new-cluster; fi
elif grep -qs 'seqno: *-1' $state; then
  position=$(mariadbd --user=mysql --wsrep-recover 2>&1 | sed -n 's/.*Recovered position: //p')
  set -- "$@" ${position:+"--wsrep-start-position=$position"}
fi
exec docker-entrypoint.sh mariadbd --wsrep-node-address="$(hostname -i)" "$@"
