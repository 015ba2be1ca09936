# A replica set of three members. It elects after 2 s instead of 10 s, which only makes a run shorter.
x-member: &member
  image: ${MONGO_IMAGE:-mongo:7}
  command: mongod --replSet rs0 --bind_ip_all

services:
  mongo1: { <<: *member, volumes: ['mongo1:/data/db'] }
  mongo2: { <<: *member, volumes: ['mongo2:/data/db'] }
  mongo3: { <<: *member, volumes: ['mongo3:/data/db'] }
  init:
    image: ${MONGO_IMAGE:-mongo:7}
    depends_on: [mongo1, mongo2, mongo3]
    command:
      - sh
      - -c
      - |
        for host in mongo1 mongo2 mongo3; do
          until mongosh --host $$host --eval 'db.adminCommand({ ping: 1 })'; do sleep 1; done
        done
        mongosh --host mongo1 --eval 'rs.initiate({
          _id: "rs0",
          members: [{ _id: 1, host: "mongo1" }, { _id: 2, host: "mongo2" }, { _id: 3, host: "mongo3" }],
          settings: { electionTimeoutMillis: 2000 },
        })'

volumes:
  mongo1:
  mongo2:
  mongo3:
