/** The reasons to leave a setting alone that show in the settings themselves. Each completes "because". */
import { isLocalHost } from '../../../src/internal.js';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { textOf } from '../../docker/compose/read/env-file.js';
import { SOCKET } from '../database-settings.js';
import type { Mention } from './mentions.js';
import { checksCertificate, demandsTls } from './tls.js';

const HOST_LIST = /:\/\/([^\s/]*@)?[^\s/@?]*,[^\s/@]*([/?]|$)|\b(host|server)=[^\s;]*,/i;
/** With these, a driver may go elsewhere than to the host and the port that were found. */
const SECOND_ADDRESS = /[?&](host|port)=|(\b|PG)(hostaddr|service)=/i;
const REDIRECTION = /^\w*(sentinel|cluster)\w*=(?!(false|no|off|0|redis)$)|[+-](sentinel|cluster):|:26379\b/im;
/** Drivers that read these use them for an address without a port. */
const DEFAULT_PORT = /^(?:PGPORT|MYSQL_TCP_PORT)=(.*)/m;
/** The shell or the application fills these in. */
const REFERENCE = /[$`{][^@]*$/;
/** A part of such a password could pass for the address, which would then be looked up and printed. */
const PASSWORD_LIKE_ADDRESS = /(password|pwd)=[^\s;&]*:\d|:\/\/[^\s/]*\?[^\s/]*=[^\s/]*@/i;
const PASSWORD = /:\/\/[^\s/]*:[^\s/]+@|(pass(word)?|pwd)=/i;

/** If it returns undefined, the mention has exactly one address, with a valid port. */
export function doubtAbout(mention: Mention): string | undefined {
  return doubtAboutPair(mention) ?? doubtAboutAddress(mention) ?? doubtAboutConnection(mention);
}

function doubtAboutPair({ setting, portName, portSetting, context }: Mention): string | undefined {
  const { name, value, source } = setting;
  if (portName === undefined || SOCKET.test(value)) return undefined;
  if (value.includes(',')) return `${name} names several hosts`;
  if (!portSetting?.value) return `${name} has no ${portName} beside it`;
  if (portSetting.source !== source) return `${name} is set in ${source}, but ${portName} in ${portSetting.source}`;
  const prefix = portName.slice(0, -'PORT'.length);
  const other = hostsWithoutPort(context).find((host) => host !== name && host.startsWith(prefix));
  return other && `${other} may use ${portName} too`;
}

/** Such as DB_READ_HOST without DB_READ_PORT. */
function hostsWithoutPort(context: string): readonly string[] {
  const hosts = context.match(/^\w*HOST\w*(?<!PORT)(?==[\w.,-]+$)/gm) ?? [];
  return hosts.filter((host) => !context.includes(`\n${host.replace(/HOST(NAME)?/, 'PORT')}=`));
}

function doubtAboutAddress({ setting: { name, value }, addresses, context, protocol }: Mention): string | undefined {
  const [address, second] = addresses;
  if (SOCKET.test(value)) return `${name} names a Unix socket`;
  const isRedis = protocol === 'redis' || /redis|valkey/i.test(name);
  if (isRedis && REDIRECTION.test(context))
    return `${name} is for Redis Sentinel or Redis Cluster, which send their clients to other addresses`;
  if (second !== undefined || HOST_LIST.test(value) || SECOND_ADDRESS.test(context))
    return `${name} names several hosts`;
  const isUnclear = REFERENCE.test(value) || PASSWORD_LIKE_ADDRESS.test(value);
  if (address === undefined || isUnclear || !isPort(address.port)) return `${name} has no plain host and port`;
  return undefined;
}

function doubtAboutConnection(mention: Mention): string | undefined {
  const { setting, addresses, context, protocol } = mention;
  const { name } = setting;
  if (checksCertificate(context)) return `the settings of ${name} ask for a certificate or for channel binding`;
  const isRemote = addresses.some(({ host }) => !isLocalHost(host));
  if (demandsTls(context) && isRemote) return `${name} names a server on another machine, and asks for TLS`;
  if (demandsTls(context) && protocol === 'redis') return `${name} names a Redis with TLS`;
  if (hasTwoPorts(mention)) return `${name} has no port, and drivers differ in which one they then use`;
  if (protocol === 'postgres' && !PASSWORD.test(context) && hasPasswordFile(context))
    return `the password for ${name} may be in a password file, which lists it under the server's own port`;
  return undefined;
}

function isPort(port: number): boolean {
  return Number.isInteger(port) && port > 0 && port < 2 ** 16;
}

function hasTwoPorts({ setting, portSetting, addresses, context }: Mention): boolean {
  const port = String(addresses[0]?.port);
  const isWritten = portSetting !== undefined || new RegExp(`[:=]${port}\\b`).test(setting.value);
  return !isWritten && (DEFAULT_PORT.exec(context)?.[1] ?? port) !== port;
}

function hasPasswordFile(context: string): boolean {
  return /passfile=/i.test(context) || textOf(join(homedir(), '.pgpass')) !== '';
}
