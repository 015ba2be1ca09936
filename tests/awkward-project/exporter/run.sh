# Needs its own folder to be writable.
touch /exporter/started || exit
while sleep 1; do redis-cli get filled; done
