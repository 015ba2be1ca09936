# Four MinIO servers with two drives each, and default settings.
x-server: &server
  image: minio-example
  build:
    context: .
    # If MINIO_IMAGE names an image, that is used instead of the Dockerfile.
    dockerfile_inline: ${MINIO_IMAGE:+FROM ${MINIO_IMAGE:-}}
  command: server http://minio{1...4}/drive{1...2}
  environment:
    MINIO_ROOT_USER: example-user
    MINIO_ROOT_PASSWORD: example-password

services:
  minio1: { <<: *server, hostname: minio1, volumes: ['a1:/drive1', 'a2:/drive2'] }
  minio2: { <<: *server, hostname: minio2, volumes: ['b1:/drive1', 'b2:/drive2'] }
  minio3: { <<: *server, hostname: minio3, volumes: ['c1:/drive1', 'c2:/drive2'] }
  minio4: { <<: *server, hostname: minio4, volumes: ['d1:/drive1', 'd2:/drive2'] }

volumes: { a1: {}, a2: {}, b1: {}, b2: {}, c1: {}, c2: {}, d1: {}, d2: {} }
