# One server with one drive.
services:
  minio:
    image: ${MINIO_IMAGE:-minio-example}
    build: .
    command: server /data
    environment:
      MINIO_ROOT_USER: example-user
      MINIO_ROOT_PASSWORD: example-password
    volumes: ['data:/data']

volumes:
  data:
