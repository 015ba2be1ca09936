/** Opens the proxies in front of the user's own databases, and rewrites the settings that lead there. */
import { isLocalHost, whyUnreachable, type Endpoint, type Protocol } from '../../../src/internal.js';
import { LOOPBACK } from '../../local/relay/net.js';
import type { StatementProxy } from '../../shared/statements/proxy.js';
import type { HostCommand } from '../node.js';
import { isFree } from '../sockets.js';
import { settingsOf, wordsOf, type Candidate, type Choice } from './choose.js';
import { leadTo, type PlacedSetting } from './mentions.js';
import { probe } from './probe.js';
import { refusesTls } from './tls.js';

const TITLES: Readonly<Record<Protocol, string>> = { postgres: 'PostgreSQL', mysql: 'MySQL', redis: 'Redis' };

interface Database extends Candidate {
  readonly protocol: Protocol;
}

export interface Detour {
  /** Undefined if no setting leads to the proxy. */
  readonly command: HostCommand | undefined;
  readonly obstacles: readonly string[];
}

export async function openDetour(
  proxy: Pick<StatementProxy, 'open'>,
  choice: Choice,
  command: HostCommand,
): Promise<Detour> {
  const results = await Promise.all(choice.candidates.map(examine));
  const databases = results.filter((result) => typeof result !== 'string');
  const obstacles = [...choice.obstacles, ...results.filter((result) => typeof result === 'string')];
  const ports = new Map<string, number>();
  const changes = new Map<PlacedSetting, string>();
  for (const database of databases) {
    const { address: target, protocol } = database;
    const listen = { host: LOOPBACK, port: 0 };
    // Bytes for another machine keep whatever encryption they have.
    const door = { database: nameOf(database, databases), protocol, listen, target, endsTls: isLocalHost(target.host) };
    const port = ports.get(wordsOf(target)) ?? (await proxy.open(door)).port;
    ports.set(wordsOf(target), port);
    // To some drivers of MySQL, localhost means their Unix socket, which may belong to another server than the port.
    const values = leadTo(database, { host: target.host === 'localhost' ? target.host : LOOPBACK, port });
    for (const setting of settingsOf(database)) changes.set(setting, values[setting.name] ?? setting.value);
  }
  return { command: changes.size === 0 ? undefined : changed(command, changes), obstacles };
}

/** Returns the database, or else why it is left alone. */
async function examine(candidate: Candidate): Promise<Database | string> {
  const { setting, address, protocol, context, portSetting } = candidate;
  const names = `${setting.name} names ${wordsOf(address)}`;
  // The command itself may be about to start a server there.
  if ((await whyUnreachable(address)) !== undefined) return `${names}, where nothing answered before the start`;
  const isRemote = !isLocalHost(address.host);
  if (protocol !== undefined && !isRemote) return { ...candidate, protocol };
  const server = await probe(address, protocol);
  if (server === undefined) return `${names}, which does not answer like a plain PostgreSQL, MySQL or Redis`;
  if (isRemote && server.offersTls && !refusesTls(context))
    return `${names}, which is on another machine and offers TLS`;
  // An application that reads the host but not the port would reach that other server.
  if (isRemote && portSetting !== undefined && !(await isFree(address.port)))
    return `${names}, and another server has that port on this machine`;
  return { ...candidate, protocol: server.protocol };
}

function nameOf({ protocol, address }: Database, all: readonly Database[]): string {
  const place = placeOf(address);
  const isAlone = all.every((other) => other.protocol !== protocol || placeOf(other.address) === place);
  return isAlone ? TITLES[protocol] : `${TITLES[protocol]} ${place}`;
}

function placeOf(address: Endpoint): string {
  return isLocalHost(address.host) ? String(address.port) : wordsOf(address);
}

function changed(command: HostCommand, changes: ReadonlyMap<PlacedSetting, string>): HostCommand {
  const env = { ...command.env };
  let { line } = command;
  // An edit moves the words after it.
  const lastFirst = [...changes].sort(([a], [b]) => (b.word?.index ?? 0) - (a.word?.index ?? 0));
  for (const [{ name, value, word }, newValue] of lastFirst) {
    if (word === undefined) {
      env[name] = newValue;
    } else {
      const start = line.lastIndexOf(value, word.end - value.length);
      line = line.slice(0, start) + newValue + line.slice(start + value.length);
    }
  }
  return { ...command, line, env };
}
