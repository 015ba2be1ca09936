# Gitea on PostgreSQL, with everything turned off that would reach the internet.
services:
  gitea:
    image: ${GITEA_IMAGE:-gitea/gitea:1.25.5-rootless}
    environment:
      GITEA__database__DB_TYPE: postgres
      GITEA__database__HOST: db:5432
      GITEA__database__NAME: postgres
      GITEA__database__USER: postgres
      GITEA__database__PASSWD: example-password
      GITEA__security__INSTALL_LOCK: 'true'
      GITEA__server__DISABLE_SSH: 'true'
      GITEA__server__OFFLINE_MODE: 'true'
      GITEA__cron_0X2E_update_checker__ENABLED: 'false'
      GITEA__picture__DISABLE_GRAVATAR: 'true'
      GITEA__mailer__ENABLED: 'false'
    ports: ['127.0.0.1::3000']
    volumes: ['data:/var/lib/gitea', 'config:/etc/gitea']
    restart: unless-stopped
    depends_on:
      db: { condition: service_healthy }
  db:
    image: ${POSTGRES_IMAGE:-postgres:15}
    environment:
      POSTGRES_PASSWORD: example-password
    volumes: ['db:/var/lib/postgresql/data']
    restart: unless-stopped
    healthcheck:
      test: [CMD, pg_isready, -h, 127.0.0.1]
      interval: 1s
      retries: 60

volumes:
  config:
  data:
  db:
