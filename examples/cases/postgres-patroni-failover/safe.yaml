# Also avoids etcd's v3 API, with which Patroni 3.0.2 loses commits too: see ../postgres-patroni-leader-key.
services:
  pg1: &member
    environment:
      SYNCHRONOUS_MODE: 'true'
      PATRONI_ETCD3_HOSTS: ''
      PATRONI_ETCD_HOSTS: etcd1:2379,etcd2:2379,etcd3:2379
  pg2: *member
  pg3: *member
  etcd1: &etcd
    environment:
      ETCD_ENABLE_V2: 'true'
  etcd2: *etcd
  etcd3: *etcd
