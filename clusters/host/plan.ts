/** Decides how the application is started, and where it should answer. Nothing here starts it. */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  hide,
  isLocalHost,
  knownSecrets,
  learnSecretsOfCommands,
  PATIENCE_MS,
  whyUnreachable,
  type Argv,
  type Deployment,
  type Endpoint,
  type Instance,
} from '../../src/internal.js';
import { endpointOf } from '../at/index.js';
import { LOOPBACK } from '../local/relay/net.js';
import type { Fence } from './fence/fence.js';
import { APP, type HostCommand } from './node.js';
import { refusal } from './refusal.js';
import { freePort, isFree } from './sockets.js';
import { ownVariables, settingsFor, type Setting, type Variables } from './variables.js';

/** What a start usually takes at most, unless the test file exports `startMs`. It may have to compile first. */
const START_MS = 60_000;

/** What the user has said about the start. */
export interface Wish {
  readonly line: string;
  readonly prepare: readonly string[];
  readonly folder: string;
  readonly startMs: number;
  /** How long the first start may take before the command is refused. */
  readonly firstStartMs: number;
  /** What the commands would see if the user ran them. */
  readonly settings: readonly Setting[];
  /** The address of `--at`, or that of the export `port`. */
  readonly address: Endpoint | undefined;
}

export interface Launch {
  readonly start: HostCommand;
  readonly prepare: readonly HostCommand[];
  /** Where the application should answer. */
  readonly address: Endpoint;
  /** Whether any port will do, because the user has named none. */
  readonly isGuess: boolean;
  readonly startMs: number;
}

/** Throws a usage error if the application cannot be started here, or if its address does not suit `--start`. */
export async function wishOf(deployment: Deployment): Promise<Wish> {
  const { start: line = '', startIn = '.', startMs = START_MS, startEnv = {} } = deployment;
  if (process.platform === 'win32')
    throw refusal(
      '--start needs process groups and signals, which Windows does not have',
      'Start the application yourself and name it with --at, use --compose, or run faultline in WSL.',
    );
  const folder = resolve(startIn);
  if (statSync(folder, { throwIfNoEntry: false })?.isDirectory() !== true)
    throw refusal(`--start-in: there is no folder ${startIn}`, 'Name the folder in which the command works.');
  const prepare = (deployment.prepare ?? []).filter(({ service }) => service === undefined).map((one) => one.line);
  const settings = settingsFor([...prepare, line], folder, ownVariables(), startEnv);
  learnSecrets(settings, startEnv);
  learnSecretsOfCommands([...prepare, line]);
  const address = namedAddress(deployment);
  if (address !== undefined) await refuseTaken(address);
  return { line, prepare, folder, startMs, firstStartMs: deployment.startMs ?? PATIENCE_MS, settings, address };
}

function learnSecrets(settings: readonly Setting[], explicit: Variables): void {
  const inFiles = settings.filter(({ name, value }) => process.env[name] !== value);
  const environments = [explicit, ...inFiles.map(({ name, value }) => ({ [name]: value }))];
  knownSecrets().addPrograms(environments.map((env) => ({ env, commands: [] })));
}

function namedAddress({ at = [], port }: Deployment): Endpoint | undefined {
  const [first, second] = at;
  if (first === undefined) return port === undefined ? undefined : { host: 'localhost', port };
  if (second !== undefined)
    throw refusal('--start runs one application, but --at has several addresses', 'Name the one for the tests.');
  const address = endpointOf(first);
  if (isLocalHost(address.host)) return address;
  throw refusal(
    `--start runs the application on this machine, but --at names ${address.host}`,
    `Use --at http://localhost:${address.port}, or remove --start to test a server that is already running.`,
  );
}

async function refuseTaken(address: Endpoint): Promise<void> {
  if ((await whyUnreachable(address)) !== undefined) return;
  throw refusal(
    `--start: something already answers on port ${address.port}, so the tests would reach the wrong server`,
    'Stop that server, or name another port with --at. To test it as it is, use --at without --start.',
  );
}

/** The variable PORT, if the user has named a port. */
export function portVariable({ address }: Wish): Variables {
  return address === undefined ? {} : { PORT: String(address.port) };
}

/** `variables` are set in addition to those of this process. */
export async function launchOf(wish: Wish, variables: Variables, fence: Fence): Promise<Launch> {
  const { line, prepare, folder, firstStartMs: startMs } = wish;
  const address = wish.address ?? { host: LOOPBACK, port: await likelyPort(wish, variables) };
  const isGuess = wish.address === undefined;
  const env = {
    ...(process.env as Variables),
    ...fence.variablesWith(variables),
    ...(isGuess && { PORT: String(address.port) }),
  };
  const around = (argv: Argv): Argv => fence.around(argv);
  const command = (text: string): HostCommand => ({ line: text, folder, env, around });
  return { start: command(line), prepare: prepare.map(command), address, isGuess, startMs };
}

/** The application's other settings may repeat its usual port, so it keeps that one if possible. */
async function likelyPort({ settings }: Wish, variables: Variables): Promise<number> {
  const usual = Number(variables['PORT'] ?? settings.findLast(({ name }) => name === 'PORT')?.value);
  return usual > 0 && (await isFree(usual)) ? usual : freePort();
}

export function instanceOfApp({ neverKill = [], service = [] }: Deployment): Instance {
  // The test file may also serve a compose project, in which the application has a name of its own.
  const isSpared = [APP, ...service].some((name) => neverKill.includes(name));
  const whyNotStopped = `${APP} is never killed (it is in neverKill)`;
  return { service: APP, label: APP, hasClients: true, ...(isSpared && { whyNotStopped }) };
}

/** Tells the user what will run, and with which variables. It shows no values, which may be secrets of any form. */
export function describeStart(
  { line, prepare, folder, address }: Wish,
  variables: Variables,
  ports: readonly string[] = [],
): readonly string[] {
  const place = folder === process.cwd() ? 'on this machine' : `in ${folder}`;
  const names = Object.entries(variables).map(([name, value]) => [name, ...portsIn(value, ports)].join(' → '));
  const port = address === undefined ? 'at the port that it opens' : `port ${address.port}`;
  const lines = [
    ...prepare.map((command) => `Prepared ${place} with: ${command}`),
    `${APP} is started ${place} with: ${line}`,
    ...(names.length === 0 ? [] : [`It gets these variables: ${names.join(', ')}`]),
    `Requests go to ${APP}, ${port}`,
  ];
  return lines.map((text) => hide(text));
}

const portsIn = (value: string, ports: readonly string[]): readonly string[] =>
  ports.filter((port) => value.includes(port));
