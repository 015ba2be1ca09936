# Precedes each of the other scripts. It takes two arguments: the data folder and the ID of the cluster's history.
set -e
cd "$1"
history=$2
shift 2
PATH=$PATH:/usr/sbin:/usr/libexec
for galera in /usr/lib*/galera*/libgalera_smm.so /usr/lib/libgalera_smm.so; do [ -f "$galera" ] && break; done
