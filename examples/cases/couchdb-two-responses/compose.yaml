# Three CouchDB nodes. A job joins them into a cluster.
x-login: &login
  COUCHDB_USER: admin
  COUCHDB_PASSWORD: example-password
  COUCHDB_ERLANG_COOKIE: example-cookie

x-node: &node
  image: ${COUCHDB_IMAGE:-couchdb:3.3.1}
  volumes: [/opt/couchdb/data]

services:
  couch1:
    <<: *node
    environment: { <<: *login, NODENAME: couch1.db }
    networks: { default: { aliases: [couch1.db] } }
  couch2:
    <<: *node
    environment: { <<: *login, NODENAME: couch2.db }
    networks: { default: { aliases: [couch2.db] } }
  couch3:
    <<: *node
    environment: { <<: *login, NODENAME: couch3.db }
    networks: { default: { aliases: [couch3.db] } }
  join:
    image: ${NODE_IMAGE:-node:26}
    command: node /join.mjs couch1.db couch2.db couch3.db
    environment: *login
    volumes: ['./join.mjs:/join.mjs:ro']
    depends_on: [couch1, couch2, couch3]
