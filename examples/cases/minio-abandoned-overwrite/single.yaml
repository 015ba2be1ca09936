# One server with one drive.
services:
  minio:
    image: minio-example
    build:
      context: .
      # If MINIO_IMAGE names an image, that is used instead of the Dockerfile.
      dockerfile_inline: ${MINIO_IMAGE:+FROM ${MINIO_IMAGE:-}}
    command: server /data
    environment:
      MINIO_ROOT_USER: example-user
      MINIO_ROOT_PASSWORD: example-password
    volumes: ['data:/data']

volumes:
  data:
