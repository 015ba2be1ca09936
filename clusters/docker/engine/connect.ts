import { hostname, release } from 'node:os';
import type Docker from 'dockerode';
import { FaultlineError, heeding, stretched } from '../../../src/internal.js';
import { reasonOf, statusOf } from '../deadline.js';
import { describeAddress, engineAddress, hostOf, type EngineAddress, type Environment } from './address.js';
import { agentFor } from './agent.js';
import { engineDown, NoAnswer } from './failure.js';
import { sshHostname } from './ssh-agent.js';

/** A Docker engine that responded and meets the requirements. */
export interface Engine {
  readonly docker: Docker;
  /** The host on which the engine publishes ports, or undefined if its address is local. */
  readonly host: string | undefined;
  /** Whether it is on this machine. A local address may also lead into a virtual machine or out of a container. */
  readonly isHere: boolean;
  /** The address, formatted for display. */
  readonly describe: string;
  readonly facts: EngineFacts;
}

/** The properties of an engine that runs depend on. */
export interface EngineFacts {
  /** For example, `20.10.24`. */
  readonly version: string;
  /** The newest supported API version, such as `1.41`. */
  readonly apiVersion: string;
  /** `linux` or `windows`. */
  readonly os: string;
  /** Docker's name for the architecture, such as `amd64` or `arm64`. */
  readonly architecture: string;
  readonly system: string;
  readonly kernel: string;
  readonly cpus: number;
  readonly memoryBytes: number;
  /** `1`, `2`, or `?` if the engine does not report it. */
  readonly cgroupVersion: string;
  /** False for a rootless engine with cgroup v1, or without systemd. */
  readonly hasCgroups: boolean;
  readonly limitsMemory: boolean;
  /** `seccomp`, `apparmor`, `rootless`, `userns` ... */
  readonly security: readonly string[];
}

/** The timeout for each of the first requests to an engine. */
const CONNECT_MS = 5000;

/**
 * The oldest supported API, that of Docker 20.10 (December 2020). The node image's C library starts threads with
 * clone3. The seccomp profile of older engines rejects it with EPERM instead of ENOSYS, so the library does not fall
 * back to clone. Older engines also do not report their cgroup version.
 */
const OLDEST_API = '1.41';

/**
 * Connects to the engine that `engineAddress` finds. Takes at most about twice `connectMs`. Throws FaultlineError
 * `bad-docker-host` or `bad-docker-tls` (usage errors), `engine-down`, `engine-old` or `engine-os`.
 */
export async function connectEngine(environment: Environment = process.env, connectMs = CONNECT_MS): Promise<Engine> {
  const address = engineAddress(environment);
  const docker = await clientOf(address);
  const version = await ask(address, '/version', connectMs, (abortSignal) =>
    (docker.version as Ask).call(docker, { abortSignal }),
  );
  checkVersion(address, version);
  Object.assign(docker.modem, { version: `v${apiToUse(version)}` });
  const info = await ask(address, '/info', connectMs, (abortSignal) =>
    (docker.info as Ask).call(docker, { abortSignal }),
  );
  const host = hostOf(address.kind === 'ssh' ? { ...address, host: await sshHostname(address.host) } : address);
  const isHere = host === undefined && info['Name'] === hostname() && version['KernelVersion'] === release();
  return { docker, host, isHere, describe: describeAddress(address), facts: factsOf(version, info) };
}

/** Where clients reach the engine's published ports, or undefined if that is not known. */
export function publishingHost({ host, isHere }: Engine): string | undefined {
  return isHere ? '127.0.0.1' : host;
}

type Ask = (options: { readonly abortSignal: AbortSignal }) => Promise<unknown>;

/** Sets every option explicitly, because dockerode fills in omitted ones from the environment. */
async function clientOf(address: EngineAddress): Promise<Docker> {
  const { default: Client } = await import('dockerode');
  const none = {
    socketPath: undefined,
    host: undefined,
    port: undefined,
    username: undefined,
    ca: undefined,
    cert: undefined,
    key: undefined,
    protocol: 'http',
  } as const;
  try {
    const common = { ...none, agent: agentFor(address) };
    if (address.kind === 'socket') return new Client({ ...common, socketPath: address.path });
    if (address.kind === 'tcp')
      return new Client({
        ...common,
        host: address.host,
        port: address.port,
        ...(address.tls === undefined ? {} : { ...address.tls, protocol: 'https' as const }),
      });
    return new Client({ ...common, host: 'localhost', port: 80 });
  } catch (error) {
    throw engineDown(address, error);
  }
}

/** Requests a JSON object, and aborts the request on timeout. */
async function ask(
  address: EngineAddress,
  what: string,
  ms: number,
  request: (signal: AbortSignal) => Promise<unknown>,
): Promise<Readonly<Record<string, unknown>>> {
  const controller = new AbortController();
  const limitMs = stretched(ms);
  const timer = setTimeout(() => controller.abort(), limitMs);
  let answer: unknown;
  try {
    answer = await heeding(controller.signal, request(controller.signal));
  } catch (error) {
    if (controller.signal.aborted) throw engineDown(address, new NoAnswer(limitMs));
    throw engineDown(
      address,
      statusOf(error) === undefined
        ? error
        : new Error(`GET ${what} returned HTTP status ${statusOf(error)}: ${reasonOf(error)}`),
    );
  } finally {
    clearTimeout(timer);
  }
  if (typeof answer !== 'object' || answer === null || Buffer.isBuffer(answer))
    throw engineDown(address, new Error(`the response to GET ${what} is not from a Docker engine`));
  return answer as Readonly<Record<string, unknown>>;
}

function checkVersion(address: EngineAddress, version: Readonly<Record<string, unknown>>): void {
  const api = version['ApiVersion'];
  if (typeof api !== 'string' || !/^\d+\.\d+$/.test(api))
    throw engineDown(address, new Error('the response to GET /version is not from a Docker engine (no ApiVersion)'));
  if (isOlder(api, OLDEST_API)) {
    throw new FaultlineError(
      'engine-old',
      `The engine at ${describeAddress(address)} supports API ${api}, but ${OLDEST_API} is required`,
      { hint: 'Upgrade to Docker 20.10 or newer, or set DOCKER_HOST to another engine.' },
    );
  }
  if (version['Os'] !== 'linux') {
    throw new FaultlineError(
      'engine-os',
      `The engine at ${describeAddress(address)} runs ${String(version['Os'])} containers; nodes are Linux containers`,
      { hint: 'Switch Docker Desktop to Linux containers, or set DOCKER_HOST to a Linux engine.' },
    );
  }
}

/** The version that faultline is tested with, or the nearest that the engine still serves. */
function apiToUse({ MinAPIVersion: oldest }: Readonly<Record<string, unknown>>): string {
  return typeof oldest === 'string' && isOlder(OLDEST_API, oldest) ? oldest : OLDEST_API;
}

function isOlder(version: string, than: string): boolean {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  const [thanMajor = 0, thanMinor = 0] = than.split('.').map(Number);
  return major < thanMajor || (major === thanMajor && minor < thanMinor);
}

/** Parses the responses to GET /version and GET /info. Missing values become `?` or 0. */
export function factsOf(
  version: Readonly<Record<string, unknown>>,
  info: Readonly<Record<string, unknown>>,
): EngineFacts {
  const security = Array.isArray(info['SecurityOptions']) ? info['SecurityOptions'] : [];
  return {
    version: text(version['Version']),
    apiVersion: text(version['ApiVersion']),
    os: text(version['Os']),
    architecture: text(version['Arch']),
    system: text(info['OperatingSystem']),
    kernel: text(version['KernelVersion']),
    cpus: number(info['NCPU']),
    memoryBytes: number(info['MemTotal']),
    cgroupVersion: text(info['CgroupVersion']),
    hasCgroups: info['CgroupDriver'] !== 'none',
    limitsMemory: info['CgroupDriver'] !== 'none' && info['MemoryLimit'] !== false,
    security: security
      .filter((option) => typeof option === 'string')
      .map((option) => /name=([^,]+)/.exec(option)?.[1] ?? option),
  };
}

function text(value: unknown): string {
  return typeof value === 'string' && value !== '' ? value : '?';
}

function number(value: unknown): number {
  return typeof value === 'number' && Number.isFinite(value) ? value : 0;
}
