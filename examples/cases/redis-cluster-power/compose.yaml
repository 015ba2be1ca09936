# Three primaries without replicas, which sync every write.
x-redis: &redis
  image: ${REDIS8_IMAGE:-redis:8.8.0}
  command: >-
    redis-server --protected-mode no --cluster-enabled yes --cluster-node-timeout 2000 --appendonly yes
    --appendfsync always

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
