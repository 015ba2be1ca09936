# Three shards with a replica each. They sync every write, and fail over only when they are told to.
x-valkey: &valkey
  image: ${VALKEY_IMAGE:-valkey/valkey:9.1.0}
  # The timeout is 5 s by default. A shorter one only lets shorter faults show the loss.
  command: >-
    valkey-server --protected-mode no --cluster-enabled yes --appendonly yes --appendfsync always
    --cluster-replica-no-failover yes --repl-diskless-sync-delay 0 --cluster-manual-failover-timeout 250

services:
  valkey1: *valkey
  valkey2: *valkey
  valkey3: *valkey
  valkey4: *valkey
  valkey5: *valkey
  valkey6: *valkey
  create:
    image: ${VALKEY_IMAGE:-valkey/valkey:9.1.0}
    depends_on: [valkey1, valkey2, valkey3, valkey4, valkey5, valkey6]
    command:
      - sh
      - -c
      - |
        nodes=$$(seq -f valkey%g:6379 6)
        for node in $$nodes; do until valkey-cli -u redis://$$node ping; do sleep 1; done; done
        valkey-cli --cluster create $$nodes --cluster-replicas 1 --cluster-yes
