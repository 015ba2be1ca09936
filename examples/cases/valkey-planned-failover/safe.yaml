# The old primary holds back writes for longer than any fault lasts.
x-safe: &safe
  command: >-
    valkey-server --protected-mode no --cluster-enabled yes --appendonly yes --appendfsync always
    --cluster-replica-no-failover yes --repl-diskless-sync-delay 0 --cluster-manual-failover-timeout 5000

services:
  valkey1: *safe
  valkey2: *safe
  valkey3: *safe
  valkey4: *safe
  valkey5: *safe
  valkey6: *safe
