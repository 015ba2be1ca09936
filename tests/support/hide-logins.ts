// Known databases take their logins from these variables. The user's own would change what the tests see.
const LOGINS = /^(PG|POSTGRES|PATRONI_SUPERUSER|REPMGR|MYSQL|MARIADB|REDIS|VALKEY|ETCD|NATS|RABBITMQ)/;

for (const name of Object.keys(process.env)) if (LOGINS.test(name)) Reflect.deleteProperty(process.env, name);
