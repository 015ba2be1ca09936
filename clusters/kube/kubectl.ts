/** Talks to the API server through the user's own kubectl, which knows how to log in. */
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { createHash } from 'node:crypto';
import { FaultlineError, ownCall, spawn, stretched, type ExecResult } from '../../src/internal.js';
import type { List, Pod } from './objects.js';

const CALL_MS = 30_000;
/** kubectl reports an answer such as `Error from server (NotFound): pods "db-0" not found`. */
const SERVER_ERROR = /^Error from server(?: \((\w+)\))?: (.*)/ms;
const INVALID = /^The \w+ ".*" is invalid/m;
/** The API groups of the resources outside the core group. */
export const GROUPS = {
  leases: 'coordination.k8s.io',
  statefulsets: 'apps',
  networkpolicies: 'networking.k8s.io',
  clusters: 'postgresql.cnpg.io',
} as const;

/** An answer of the API server that refuses a request. `reason` is a word such as `Forbidden` or `Conflict`. */
export class Refused extends FaultlineError {
  constructor(
    readonly reason: string,
    message: string,
  ) {
    super('kube-refused', message, { hint: 'To see what is missing, run faultline doctor with the same --kube.' });
  }
}

export function isRefused(error: unknown, ...reasons: readonly string[]): error is Refused {
  return error instanceof Refused && reasons.includes(error.reason);
}

export function refusal(message: string, hint: string): FaultlineError {
  return new FaultlineError('cannot-attach', message, { kind: 'usage', hint });
}

interface Config {
  readonly 'current-context': string;
  readonly clusters: readonly [
    { readonly cluster: { readonly server: string; readonly 'certificate-authority-data'?: string } },
  ];
}

/** One namespace of one cluster. A later change of the current context has no effect on it. */
export class Kubectl {
  private constructor(
    /** Undefined if faultline runs in a pod, and uses its service account. */
    readonly context: string | undefined,
    readonly server: string,
    readonly namespace: string,
    private readonly authority?: string,
  ) {}

  /** Reads the current context, and contacts nothing. */
  static async current(namespace: string): Promise<Kubectl> {
    const { exitCode, stdout, stderr } = await run(['config', 'view', '--minify', '--flatten', '--output', 'json']);
    if (exitCode === 0) {
      const { 'current-context': context, clusters } = JSON.parse(stdout) as Config;
      const { server, 'certificate-authority-data': authority } = clusters[0].cluster;
      return new Kubectl(context, server.replace(/\/\/.*@/, '//'), namespace, authority);
    }
    const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port } = process.env;
    if (host !== undefined && !process.env['KUBECONFIG'])
      return new Kubectl(undefined, `https://${host}:${port}`, namespace);
    throw refusal(
      `kubectl has no usable context: ${lastLine(stderr)}`,
      'Set KUBECONFIG, or choose a context with kubectl config use-context.',
    );
  }

  /** "the context test (https://10.0.0.1:6443)". */
  get place(): string {
    return `${this.context === undefined ? 'this cluster' : `the context ${this.context}`} (${this.server})`;
  }

  /** Tells clusters apart, even if they have the same address, as those on a laptop or behind a tunnel often do. */
  get identity(): string {
    if (this.authority === undefined) return this.server;
    return `${this.server} (authority ${createHash('sha256').update(this.authority).digest('hex').slice(0, 8)})`;
  }

  /** The path of a resource of the namespace, such as `pods/db-0/eviction`. */
  path(resource: string): string {
    const [, group] = Object.entries(GROUPS).find(([kind]) => resource.startsWith(kind)) ?? [];
    return `/${group === undefined ? 'api' : `apis/${group}`}/v1/namespaces/${this.namespace}/${resource}`;
  }

  get<T>(resource: string): Promise<T> {
    return this.ask(['get', '--raw', this.path(resource)]);
  }

  /** Returns undefined for a resource that does not exist, or that the user may not read. */
  getIfAllowed<T>(resource: string): Promise<T | undefined> {
    return this.get<T>(resource).catch((error: unknown) => {
      if (isRefused(error, 'Forbidden', 'NotFound')) return undefined;
      throw error;
    });
  }

  async listIfAllowed<T>(kind: string): Promise<readonly T[]> {
    return (await this.getIfAllowed<List<T>>(kind))?.items ?? [];
  }

  /** Runs a command without input in a container. */
  exec({ metadata }: Pod, container: string, argv: readonly string[]): Promise<ExecResult> {
    return this.run(['exec', metadata.name, '-c', container, '--', ...argv]);
  }

  send<T>(verb: 'create' | 'replace' | 'delete', resource: string, body: object = {}): Promise<T> {
    return this.ask([verb, '--raw', this.path(resource), '--filename', '-'], JSON.stringify(body));
  }

  /** Runs a command that prints JSON. Throws `Refused`, or FaultlineError `kube-unreachable`. */
  async ask<T>(args: readonly string[], input = ''): Promise<T> {
    const { exitCode, stdout, stderr } = await this.run(args, input);
    if (exitCode === 0) return JSON.parse(stdout) as T;
    const [, reason = 'Refused', message] = SERVER_ERROR.exec(stderr) ?? [];
    if (message !== undefined) throw new Refused(reason, message.trim());
    if (INVALID.test(stderr)) throw new Refused('Invalid', stderr.trim());
    const why = lastLine(stderr) || `no answer within ${stretched(CALL_MS) / 1000} s`;
    throw new FaultlineError('kube-unreachable', `kubectl cannot use ${this.place}: ${why}`, {
      hint: `Check that this is the right context, and that kubectl get pods --namespace ${this.namespace} works.`,
    });
  }

  run(args: readonly string[], input = '', timeoutMs = CALL_MS): Promise<ExecResult> {
    return run([...this.#flags(), ...args], input, timeoutMs);
  }

  /** Starts a command that lasts. It has a process group of its own, so that Ctrl-C leaves time to undo the faults. */
  stream(args: readonly string[]): ChildProcessWithoutNullStreams {
    const child = spawn('kubectl', [...this.#flags(), ...args], { detached: true });
    child.on('error', (error) => child.stderr.emit('data', error.message));
    child.stdin.on('error', () => undefined);
    return child;
  }

  #flags(): readonly string[] {
    return [`--namespace=${this.namespace}`, ...(this.context === undefined ? [] : [`--context=${this.context}`])];
  }
}

async function run(args: readonly string[], input = '', timeoutMs = CALL_MS): Promise<ExecResult> {
  const timeout = stretched(timeoutMs);
  const { execa } = await import('execa');
  const {
    code,
    exitCode = 1,
    stdout,
    stderr,
  } = await ownCall(() => execa('kubectl', args, { input, timeout, reject: false }));
  if (code === 'ENOENT') throw refusal('--kube needs kubectl, which is not on the PATH', 'Install kubectl.');
  return { exitCode, stdout, stderr };
}

export function lastLine(text: string): string {
  return (text.trim().split('\n').at(-1) ?? '').replace(/^error: /, '');
}
