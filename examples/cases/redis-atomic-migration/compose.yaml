# Three shards without replicas, which sync every write. Nothing here should lose data.
x-redis: &redis
  image: ${REDIS8_IMAGE:-redis:8.8.0}
  # The timeout is 10 s by default. A shorter one only lets shorter faults show the loss.
  command: >-
    redis-server --protected-mode no --cluster-enabled yes --appendonly yes --appendfsync always
    --cluster-node-timeout 3000 --cluster-slot-migration-write-pause-timeout 500

services:
  redis1: *redis
  redis2: *redis
  redis3: *redis
  create:
    image: ${REDIS8_IMAGE:-redis:8.8.0}
    depends_on: [redis1, redis2, redis3]
    command:
      - sh
      - -c
      - |
        for i in 1 2 3; do until redis-cli -h redis$$i ping; do sleep 1; done; done
        redis-cli --cluster create redis1:6379 redis2:6379 redis3:6379 --cluster-yes
