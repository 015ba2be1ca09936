# PostgreSQL under Patroni, with etcd for the leader's lease and a proxy. One image serves every role:
#   docker build -t patroni-example .
# With SYNCHRONOUS_MODE=false, a failover can lose acknowledged writes.
# So can a clock fault, because of a bug in this version of Patroni: see ../../cases/postgres-patroni-leader-key.
x-any: &any
  image: ${PATRONI_IMAGE:-patroni-example}
  networks: [cluster]

x-etcd: &etcd
  <<: *any
  environment:
    ETCD_INITIAL_CLUSTER: etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380

x-member: &member
  <<: *any
  env_file: patroni.env
  environment:
    SYNCHRONOUS_MODE: ${SYNCHRONOUS_MODE:-true}
    TTL: ${PATRONI_TTL:-20}

services:
  etcd1: { <<: *etcd, hostname: etcd1, command: etcd --name etcd1 }
  etcd2: { <<: *etcd, hostname: etcd2, command: etcd --name etcd2 }
  etcd3: { <<: *etcd, hostname: etcd3, command: etcd --name etcd3 }
  haproxy:
    <<: *any
    env_file: patroni.env
    command: haproxy
    ports: ['127.0.0.1::5000']
  pg1: { <<: *member, hostname: pg1 }
  pg2: { <<: *member, hostname: pg2 }
  pg3: { <<: *member, hostname: pg3 }

networks:
  cluster:
