# Three etcd members in two networks.
x-etcd: &etcd
  image: ${ETCD_IMAGE:-rancher/mirrored-coreos-etcd:v3.5.12}
  command:
    - etcd
    - --data-dir=/data/etcd
    - --listen-client-urls=http://0.0.0.0:2379
    - --listen-peer-urls=http://0.0.0.0:2380
    - --initial-cluster=etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
  restart: always
  read_only: true
  networks: [backend, frontend]
  healthcheck:
    test: [CMD, etcdctl, endpoint, health]
    interval: 2s
    retries: 15

services:
  etcd1:
    <<: *etcd
    environment:
      ETCD_NAME: etcd1
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd1:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd1:2380
    ports: ['127.0.0.1::2379']
    volumes: ['etcd1:/data']
  etcd2:
    <<: *etcd
    environment:
      ETCD_NAME: etcd2
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd2:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd2:2380
    ports: ['127.0.0.1::2379']
    volumes: ['etcd2:/data']
  etcd3:
    <<: *etcd
    environment:
      ETCD_NAME: etcd3
      ETCD_ADVERTISE_CLIENT_URLS: http://etcd3:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: http://etcd3:2380
    ports: ['127.0.0.1::2379']
    volumes: ['etcd3:/data']

networks:
  backend:
  frontend:

volumes:
  etcd1:
  etcd2:
  etcd3:
