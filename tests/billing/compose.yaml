# Orders go through a proxy that insists on TLS, and a second service has the pages. A mock plays the bank.
x-service: &service
  image: ${IMAGE}
  working_dir: /billing
  volumes: ['.:/billing:ro']
services:
  proxy:
    <<: *service
    command: [node, servers.mjs, proxy]
    environment: [PEM]
    ports: ['127.0.0.1::80', '127.0.0.1::443']
    depends_on: [orders]
  orders:
    <<: *service
    command: [node, servers.mjs, orders]
    environment: [FIXED]
    depends_on: [bank]
  ui:
    <<: *service
    command: [node, servers.mjs, ui]
    expose: [8080]
  bank:
    <<: *service
    command: [node, servers.mjs, bank]
