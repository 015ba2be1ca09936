# The smallest sharded cluster: a router, a config server and two shards. The finding needs no replicas and no faults.
x-mongo: &mongo
  image: ${MONGO_IMAGE:-mongo:7}

services:
  router:
    <<: *mongo
    command: mongos --configdb config/config:27017 --bind_ip_all
  config:
    <<: *mongo
    command: mongod --configsvr --replSet config --port 27017 --bind_ip_all
  east:
    <<: *mongo
    command: mongod --shardsvr --replSet east --port 27017 --bind_ip_all
  west:
    <<: *mongo
    command: mongod --shardsvr --replSet west --port 27017 --bind_ip_all
  init:
    <<: *mongo
    depends_on: [router, config, east, west]
    command:
      - sh
      - -c
      - |
        for set in config east west; do
          until mongosh --host $$set --eval "rs.initiate({ _id: '$$set', members: [{ _id: 1, host: '$$set' }] })"; do
            sleep 1
          done
        done
        for set in east west; do
          until mongosh --host router --eval "sh.addShard('$$set/$$set:27017')"; do sleep 1; done
        done
