# One Garage node with default settings.
x-key: &key # Garage ignores these variables. The setup imports the key, and faultline finds it here.
  AWS_ACCESS_KEY_ID: GK00000000000000000000abcd
  AWS_SECRET_ACCESS_KEY: abcdabcdabcdabcdabcdabcdabcdabcdabcdabcdabcdabcdabcdabcdabcdabcd

services:
  garage:
    image: ${GARAGE_IMAGE:-dxflrs/garage:v2.2.0}
    environment: *key
    volumes: ['./garage.toml:/etc/garage.toml:ro', 'data:/var/lib/garage']
  setup:
    image: ${NODE_IMAGE:-node:26}
    command: node /setup.mjs garage
    environment: *key
    volumes: ['../garage-ignored-conditions/setup.mjs:/setup.mjs:ro']
    depends_on: [garage]

volumes:
  data:
