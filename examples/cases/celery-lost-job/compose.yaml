x-app: &app
  build:
    context: .
    # If CELERY_IMAGE names an image, that is used instead of the Dockerfile.
    dockerfile_inline: ${CELERY_IMAGE:+FROM ${CELERY_IMAGE:-}}
  working_dir: /app
  volumes: ['./app.py:/app/app.py:ro']
  environment:
    BROKER_URL: redis://redis
    DATABASE_URL: postgres://postgres:secret@db/postgres?client_encoding=utf8
  depends_on: [redis, db]

services:
  web:
    <<: *app
    command: gunicorn --bind 0.0.0.0:8000 --threads 8 app:web
    ports: ['127.0.0.1::8000']
  worker:
    <<: *app
    command: celery --app app.celery worker --concurrency 2 --loglevel info
  redis:
    image: ${REDIS_IMAGE:-redis:7}
    command: redis-server --protected-mode no --appendonly yes --appendfsync always
  db:
    image: ${POSTGRES_IMAGE:-postgres:15}
    environment:
      POSTGRES_PASSWORD: secret
