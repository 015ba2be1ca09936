# Uses etcd's v2 API, with which Patroni compares the leader key before it writes it.
services:
  pg1: &member
    environment:
      PATRONI_ETCD3_HOSTS: ''
      PATRONI_ETCD_HOSTS: etcd1:2379,etcd2:2379,etcd3:2379
  pg2: *member
  pg3: *member
  etcd1: &etcd
    environment:
      ETCD_ENABLE_V2: 'true'
  etcd2: *etcd
  etcd3: *etcd
