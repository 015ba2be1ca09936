# Precedes each of the other scripts. It takes one argument, the node's data folder.
set -e
cd "$1"
shift
# Debian and Red Hat keep each version's programs in a folder that is not on the PATH.
for bin in $(ls -d /usr/lib/postgresql/*/bin /usr/pgsql-*/bin 2>/dev/null | sort -rV); do PATH=$PATH:$bin; done
command -v initdb >/dev/null || exit 127
as=
if [ "$(id -u)" = 0 ]; then
  # PostgreSQL refuses to run as root. In a user namespace it sees another user ID, while root still owns its files.
  as='unshare --user --map-user=65534 --map-group=65534'
  if ! $as test -w "$PWD" 2>/dev/null; then
    chown -R postgres .
    as='setpriv --reuid=postgres --regid=postgres --clear-groups'
  fi
fi
