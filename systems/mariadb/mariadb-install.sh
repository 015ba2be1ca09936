# Creates an empty database and an account, both named by the argument. The input is the server's configuration.
name=$1
missing() { echo "$1"; exit 127; }
for program in mariadbd mariadb-install-db rsync; do command -v $program >/dev/null || missing $program; done
[ -f "$galera" ] || missing libgalera_smm.so
mkdir db tmp
cat >my.cnf
# A state transfer does not sync the files that it copies, so a power failure soon after it would ruin the node.
if rsync --help | grep -q -e --fsync; then echo 'rsync alias --inplace --inplace --fsync' >.popt; fi
mariadb-install-db --defaults-file=./my.cnf --datadir=./db --skip-test-db --skip-name-resolve
mariadbd --defaults-file=./my.cnf --datadir="$PWD/db" --bootstrap <<END
FLUSH PRIVILEGES;
DROP DATABASE IF EXISTS sys;
CREATE DATABASE $name;
GRANT ALL ON $name.* TO $name IDENTIFIED BY '$name';
END
printf 'version: 2.1\nuuid: %s\nseqno: 0\nsafe_to_bootstrap: 0\n' "$history" >db/grastate.dat
