# Three dqlite nodes, inside the demo program of go-dqlite. They need numeric addresses.
# The demo exits if its database is locked while it starts, so a run with restarts may report a crash.
x-node: &node
  image: dqlite-example
  build:
    context: .
    # If DQLITE_IMAGE names an image, that is used instead of the Dockerfile.
    dockerfile_inline: ${DQLITE_IMAGE:+FROM ${DQLITE_IMAGE:-}}
  command:
    - sh
    - -c
    - exec dqlite-demo --verbose --dir /data --api 127.0.0.1:8000 --db $$(hostname -i):9000 $$JOIN
  volumes: [/data]

services:
  db1: *node
  db2: &joiner
    <<: *node
    environment: { JOIN: '--join db1:9000' }
    depends_on: [db1]
  db3: *joiner
