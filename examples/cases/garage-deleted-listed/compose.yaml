# Three Garage nodes that keep three copies, with the default consistency_mode, which is the strongest.
x-key: &key # Garage ignores these variables. The setup imports the key, and faultline finds it here.
  AWS_ACCESS_KEY_ID: GK00000000000000000000abcd
  AWS_SECRET_ACCESS_KEY: abcdabcdabcdabcdabcdabcdabcdabcdabcdabcdabcdabcdabcdabcdabcdabcd
x-node: &node
  image: ${GARAGE_IMAGE:-dxflrs/garage:v2.2.0}
  environment: *key
  volumes: ['../garage-ignored-conditions/garage.toml:/etc/garage.toml:ro', /var/lib/garage]

services:
  garage1: *node
  garage2: *node
  garage3: *node
  setup:
    image: ${NODE_IMAGE:-node:26}
    command: node /setup.mjs garage1 garage2 garage3
    environment: *key
    volumes: ['../garage-ignored-conditions/setup.mjs:/setup.mjs:ro']
    depends_on: [garage1, garage2, garage3]
