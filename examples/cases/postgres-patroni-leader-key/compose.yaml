# PostgreSQL under Patroni with synchronous_mode. The leader's lease is in etcd, through its v3 API.
x-member: &member
  image: ${PATRONI_IMAGE:-patroni-example}
  env_file: patroni.env
  environment:
    SYNCHRONOUS_MODE: 'true'
    TTL: 20
    # An interrupted pg_rewind ruins a standby, which is another finding.
    REWIND: 'false'
  healthcheck:
    test: [CMD, pg_isready, -h, 127.0.0.1]
    interval: 5s
    start_period: 3m

x-etcd: &etcd
  image: ${PATRONI_IMAGE:-patroni-example}
  environment:
    ETCD_INITIAL_CLUSTER: etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380

services:
  etcd1: { <<: *etcd, hostname: etcd1, command: etcd --name etcd1 }
  etcd2: { <<: *etcd, hostname: etcd2, command: etcd --name etcd2 }
  etcd3: { <<: *etcd, hostname: etcd3, command: etcd --name etcd3 }
  pg1: { <<: *member, hostname: pg1 }
  pg2: { <<: *member, hostname: pg2 }
  pg3: { <<: *member, hostname: pg3 }
