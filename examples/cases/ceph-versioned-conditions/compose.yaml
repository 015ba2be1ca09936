# The smallest Ceph cluster with an S3 gateway. The finding needs no second gateway, no replicas and no faults.
x-ceph: &ceph
  image: ceph-example
  build:
    context: .
    # If CEPH_IMAGE names an image, that is used instead of the Dockerfile.
    dockerfile_inline: ${CEPH_IMAGE:+FROM ${CEPH_IMAGE:-}}
  entrypoint: bash /start.sh
  volumes: ['./start.sh:/start.sh:ro', /var/lib/ceph]

services:
  mon: { <<: *ceph, command: mon }
  osd: { <<: *ceph, command: osd, depends_on: [mon] }
  rgw:
    <<: *ceph
    command: rgw
    depends_on: [osd]
    expose: [7480]
    environment:
      AWS_ACCESS_KEY_ID: example-user
      AWS_SECRET_ACCESS_KEY: example-password
    healthcheck:
      test: [CMD, bash, -c, ': > /dev/tcp/127.0.0.1/7480']
      interval: 2s
      start_period: 3m
