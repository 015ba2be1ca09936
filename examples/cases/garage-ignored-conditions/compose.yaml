# Three Garage nodes that keep three copies, with default settings.
x-key: &key # Garage ignores these variables. The setup imports the key, and faultline finds it here.
  AWS_ACCESS_KEY_ID: GK00000000000000000000abcd
  AWS_SECRET_ACCESS_KEY: abcdabcdabcdabcdabcdabcdabcdabcdabcdabcdabcdabcdabcdabcdabcdabcd
x-node: &node
  image: ${GARAGE_IMAGE:-dxflrs/garage:v2.2.0}
  environment: *key

services:
  garage1: { <<: *node, volumes: ['./garage.toml:/etc/garage.toml:ro', 'data1:/var/lib/garage'] }
  garage2: { <<: *node, volumes: ['./garage.toml:/etc/garage.toml:ro', 'data2:/var/lib/garage'] }
  garage3: { <<: *node, volumes: ['./garage.toml:/etc/garage.toml:ro', 'data3:/var/lib/garage'] }
  setup:
    image: ${NODE_IMAGE:-node:26}
    command: node /setup.mjs garage1 garage2 garage3
    environment: *key
    volumes: ['./setup.mjs:/setup.mjs:ro']
    depends_on: [garage1, garage2, garage3]

volumes: { data1: {}, data2: {}, data3: {} }
