# Three nodes of the Raft store, with a read lease. RAFT_BUG=wall-clock-lease plants a bug. client.mjs is the client.
x-node: &node
  image: ${NODE_IMAGE:-node:26}
  working_dir: /data
  volumes: [/data, '.:/raft:ro']
  command: [node, /raft/container.mjs]

x-environment: &environment
  MEMBERS: raft1:7000,raft2:7000,raft3:7000
  RAFT_BUG: ${RAFT_BUG:-}

services:
  raft1:
    <<: *node
    environment: { <<: *environment, NAME: raft1 }
  raft2:
    <<: *node
    environment: { <<: *environment, NAME: raft2 }
  raft3:
    <<: *node
    environment: { <<: *environment, NAME: raft3 }
