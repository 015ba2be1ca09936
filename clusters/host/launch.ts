/** Runs the commands that prepare the application, starts it, and waits until it answers. */
import { request as httpRequest } from 'node:http';
import {
  andList,
  formatDuration,
  hide,
  hintForEmptyCopy,
  loggedError,
  NS_PER_MS,
  quoteOfOutput,
  quoteOfServer,
  stretched,
  whyUnreachable,
  within,
  type Endpoint,
  type FaultlineError,
  type ProgramEnd,
  type ProvisionRequest,
} from '../../src/internal.js';
import { readLogEnd } from '../shared/programs/log-end.js';
import { APP, type HostNode } from './node.js';
import type { Launch } from './plan.js';
import { refusal } from './refusal.js';
import { endpointAt, showsSockets } from './sockets.js';

const PREPARE_MS = 900_000;
const POLL_MS = 50;
/** An application may open a port for its metrics before the one that it was given. */
const OTHER_PORT_MS = 2000;
const HTTP_MS = 1000;
const NODE_DEBUGGER_PORT = 9229;
const SHOWN_LINES = 12;
const SILENCE = '. It printed nothing.';

type Setting = Pick<ProvisionRequest, 'clock' | 'signal' | 'waiting' | 'deployment'>;

/** Throws a usage error that quotes the log, unless each command succeeds. */
export async function runPreparations(node: HostNode, { prepare }: Launch, setting: Setting): Promise<void> {
  for (const command of prepare) {
    const line = hide(command.line);
    setting.waiting?.(`the command ${line}`);
    const log = await node.launch(command, 'prepare.log');
    const end = await poll(() => node.lastEnd(), PREPARE_MS, setting);
    if (end?.code === 0) continue;
    const fate =
      end === undefined ? `did not end within ${formatDuration(stretched(PREPARE_MS))}` : `failed ${withStatus(end)}`;
    const quote = quoteOfOutput(readLogEnd(log), SHOWN_LINES) || SILENCE;
    throw refusal(`prepare: ${line} ${fate}${quote}`, 'Correct the command in the test file. It runs on this machine.');
  }
}

/** Sets the node's address. Throws a usage error that quotes the log, unless the application comes to listen. */
export async function startApplication(node: HostNode, launch: Launch, setting: Setting): Promise<void> {
  const { start, address, isGuess, startMs } = launch;
  const subject = `--start: ${hide(start.line)}`;
  setting.waiting?.(`${APP} to answer${isGuess ? '' : ` on port ${address.port}`}`);
  const log = await node.launch(start, `${APP}.log`);
  const finder = new AddressFinder(node, launch, setting);
  const look = async (): Promise<Endpoint | undefined> => {
    const end = await node.lastEnd();
    if (end === undefined) return finder.look();
    const hint =
      end.code === 0
        ? 'The command must stay in the foreground for as long as the application runs.'
        : `Check that the command works in the folder ${start.folder}.`;
    throw failure(`${subject} exited ${withStatus(end)} before it answered`, log, hint, setting);
  };
  const found = await poll(look, startMs, setting);
  if (found === undefined) {
    const where = isGuess ? '' : ` on port ${address.port}`;
    const what = `${subject} did not answer${where} within ${formatDuration(stretched(startMs))}`;
    throw failure(what, log, await hintAboutSilence(node, launch), setting);
  }
  node.address = found;
  node.expectEnd(false);
}

/** Finds out where the application answers. */
class AddressFinder {
  /** When it was first seen to answer HTTP on another port than the expected one. */
  #elsewhereNs: number | undefined;

  constructor(
    private readonly node: HostNode,
    private readonly launch: Launch,
    private readonly setting: Setting,
  ) {}

  /** Returns undefined if it is too early to tell. */
  async look(): Promise<Endpoint | undefined> {
    const { address, isGuess } = this.launch;
    if (!isGuess || !showsSockets) return this.#lookAt(address);
    const listeners = await listenersOf(this.node);
    return listeners.find(({ port }) => port === address.port) ?? this.#lookAmong(listeners);
  }

  async #lookAt(address: Endpoint): Promise<Endpoint | undefined> {
    const isOpen = (await whyUnreachable(address)) === undefined;
    if (!showsSockets) return isOpen ? address : undefined;
    if (!isOpen) return undefined;
    const isOwn = (await listenersOf(this.node)).some(({ port }) => port === address.port);
    if (isOwn) return address;
    const hasStopped = (await whyUnreachable(address)) !== undefined;
    if (hasStopped) return undefined;
    throw refusal(
      `--start: the server on port ${address.port} is no process of this command, so faults would miss it`,
      'Name a command that runs the server itself. If it runs in a container, use --compose without --start.',
    );
  }

  async #lookAmong(listeners: readonly Endpoint[]): Promise<Endpoint | undefined> {
    const answers = await Promise.all(listeners.map(answersHttp));
    const servers = listeners.filter((_, i) => answers[i]);
    if (servers.length === 0) return undefined;
    const nowNs = this.setting.clock.now();
    this.#elsewhereNs ??= nowNs;
    if (nowNs - this.#elsewhereNs < OTHER_PORT_MS * NS_PER_MS) return undefined;
    if (servers.length === 1) return servers[0];
    throw refusal(`--start: ${APP} answers on the ports ${portsOf(servers)}`, howToName(servers, true));
  }
}

/** One for each port. */
async function listenersOf(node: HostNode): Promise<readonly Endpoint[]> {
  const listeners = (await node.sockets()).filter(({ listens, local }) => listens && local.port !== NODE_DEBUGGER_PORT);
  const byPort = new Map(listeners.map(({ local }) => [local.port, endpointAt(local)]));
  return [...byPort.values()].sort((a, b) => a.port - b.port);
}

function answersHttp({ host, port }: Endpoint): Promise<boolean> {
  return new Promise((resolve) => {
    httpRequest({ host, port, method: 'HEAD', agent: false, signal: within(HTTP_MS) })
      .on('response', (response) => resolve(response.resume().statusCode !== undefined))
      .on('error', () => resolve(false))
      .end();
  });
}

async function hintAboutSilence(node: HostNode, { startMs, isGuess }: Launch): Promise<string> {
  const listeners = await listenersOf(node);
  const longer = `If it needs more time, add to the test file: export const startMs = ${2 * startMs};`;
  if (listeners.length === 0) return longer;
  return `It listens on ${portsOf(listeners)}. ${howToName(listeners, isGuess)}\n  ${longer}`;
}

const portsOf = (endpoints: readonly Endpoint[]): string => andList(endpoints.map(({ port }) => String(port)));

function howToName([first]: readonly Endpoint[], isGuess: boolean): string {
  if (isGuess) return `Name the port in the test file, as in: export const port = ${first?.port};`;
  const host = first?.host === '::1' ? '[::1]' : 'localhost';
  return `Name the address for the tests, as in --at http://${host}:${first?.port}.`;
}

/** Returns the first result of `look`, or undefined once the time is over. */
async function poll<T>(look: () => Promise<T | undefined>, ms: number, { clock, signal }: Setting) {
  const endNs = clock.now() + stretched(ms) * NS_PER_MS;
  for (;;) {
    const result = await look();
    if (result !== undefined || clock.now() > endNs) return result;
    await clock.sleep(POLL_MS, signal);
  }
}

function withStatus({ code, signal }: ProgramEnd): string {
  return signal === null ? `with exit code ${code}` : `by ${signal}`;
}

function failure(what: string, logPath: string, hint: string, { deployment = {} }: Setting): FaultlineError {
  const log = readLogEnd(logPath);
  const migration = deployment.compose === undefined ? undefined : loggedError(log)?.migration;
  const remedy = migration === undefined ? hint : hintForEmptyCopy(migration, deployment.prepare !== undefined);
  return refusal(what + (quoteOfServer(log, SHOWN_LINES) || SILENCE), remedy);
}
