/** Finds the settings that may name a database. What keeps an application from one is the fence. */

const GENERAL_WORD = /(^|_)(DB|DATABASES?|DATASOURCE|CONNECTION_?STRINGS?|JDBC|RDS)(_|$)/i;
const PRODUCT_WORD = /SQL|(^|_)(PG(?!P|ADMIN)|POSTGRES|MARIADB|MONGO|REDIS|VALKEY)/i;
const ADDRESS_NAME = /(HOST(NAME)?|SERVER|ADDR(ESS)?|UR[IL]|DSN|ENDPOINT|SOCKET|PGSERVICE|STRING)S?$/i;
export const DATABASE_KEYWORD = /(?<![\w-])(dbname|[Dd]atabase)=/;
export const SOCKET = /^[/@]|\bunix[:(]|\+socket:|:\/\/([^/]*@)?(\/|%2f)|\b(host|socket\w*|unix_socket)=(\/|%2f)/i;

export const isAddressName = (name: string): boolean => ADDRESS_NAME.test(name);

export const isDatabaseName = (name: string): boolean => GENERAL_WORD.test(name) || PRODUCT_WORD.test(name);
