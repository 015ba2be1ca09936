# The shop of examples/shop, written again in Python. It has the same HTTP interface and bugs, and reads FIXED too.
# tests/shop.ts makes the images.
name: python-shop

x-python: &python
  image: ${PYTHON_SHOP_IMAGE:?needs an image with the packages in packages.mjs}
  init: true
  user: nobody
  working_dir: /srv
  volumes:
    - ./src:/srv:ro
  networks:
    - back
  environment:
    - PGHOST=postgres
    - PGUSER=postgres
    - PGPASSWORD=example-password
    - RQ_REDIS_URL=redis://cache:6379/0
    - PYTHONUNBUFFERED=1
    - FIXED
  restart: always
  depends_on:
    tables:
      condition: service_completed_successfully
    cache:
      condition: service_started

x-web: &web
  <<: *python
  command: ['gunicorn', '--bind', '0.0.0.0:8000', '--threads', '16', 'web:app']
  networks:
    - front
    - back

services:
  gateway:
    image: ${PYTHON_SHOP_IMAGE}
    command: ['nginx', '-g', 'daemon off;']
    volumes:
      - ./nginx.conf:/etc/nginx/nginx.conf:ro
    ports:
      - '127.0.0.1::80'
    networks:
      - front
    restart: always
    depends_on:
      - web-blue
      - web-green

  web-blue: *web
  web-green: *web

  shipper:
    <<: *python
    # RQ's worker quits after some errors of its connection.
    command:
      - sh
      - -c
      - while true; do rq worker --quiet --worker-class rq.SimpleWorker --worker-ttl 20 parcels; sleep 1; done

  dispatcher:
    <<: *python
    command: ['python3', 'parcels.py']

  tables:
    <<: *python
    command: ['python3', 'tables.py']
    restart: 'no'
    depends_on:
      - postgres

  postgres:
    image: ${POSTGRES_IMAGE:-postgres:15}
    environment:
      - POSTGRES_PASSWORD=example-password
    volumes:
      - pgdata:/var/lib/postgresql/data
    networks:
      - back
    restart: always

  cache:
    image: ${REDIS_IMAGE:-redis:7}
    # Without appendonly, a restart loses locks, prices and jobs. The fixes rely on none of them.
    command: ['redis-server', '--protected-mode', 'no']
    networks:
      - back
    restart: always

networks:
  front:
  back:

volumes:
  pgdata:
