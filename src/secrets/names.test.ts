import { expect, it } from 'vitest';
import { isSecretName } from './names.js';

const names = (list: string): string[] => list.trim().split(/\s+/);

it.each(
  names(`POSTGRES_PASSWORD PGPASSWORD PGPASSWORD_SUPERUSER MYSQL_PWD DBPWD DBPASS DB_PW RABBITMQ_DEFAULT_PASS PASSWORD2
    RABBITMQ_ERLANG_COOKIE REDISCLI_AUTH SECRET_KEY_BASE JWT_SECRET APIKEY SERVICE_ROLE_KEY AWS_SECRET_ACCESS_KEY
    NATS_TOKEN spring.datasource.password dbPassword requirepass masterauth HOST_PASSWORD FILE_SERVER_TOKEN`),
)('%s holds a password', (name) => expect(isSecretName(name)).toBe(true));

it.each(
  names(`PASSWORD_MIN_LENGTH TOKEN_TTL AUTH_METHOD POSTGRES_HOST_AUTH_METHOD TLS_KEY_PATH POSTGRES_PASSWORD_FILE PWD
    BYPASS_CACHE COMPASS PASSENGER_APP_ENV TOKENIZER MONKEY KEYCLOAK_ADMIN PGPASSFILE password_encryption SSH_AUTH_SOCK
    ACCESS_TOKEN_EXPIRE_MINUTES COOKIE_DOMAIN SECRET_NAME PUBLIC_KEY ROUTING_KEY ETCD_INITIAL_CLUSTER_TOKEN OLDPWD`),
)('%s holds none', (name) => expect(isSecretName(name)).toBe(false));

it.each(
  names(`PGPASSWORD_TIMESCALEDB PASSWORD_DIRECTUS DB_PASS_FILEBEAT POSTGRES_PASSWORD_BACKEND VAULT_SECRET_ID
    ERLANGCOOKIE ENCRYPTIONKEY JWTSECRETKEY REDISAUTH DBPASSWORDADMIN DBCREDENTIALS`),
)('%s holds a password, although a part of it is glued or looks like a setting', (name) =>
  expect(isSecretName(name)).toBe(true),
);
