import { join } from 'node:path';
import {
  FaultlineError,
  SPARED,
  type Argv,
  type ClusterContext,
  type Endpoint,
  type Instance,
  type LiveInstance,
  type NodeSignal,
  type ProvisionRequest,
} from '../../src/internal.js';
import type { Connection } from '../local/relay/connections.js';
import { LOOPBACK } from '../local/relay/net.js';
import { noteResource, selfName } from '../shared/programs/ledger.js';
import { ProcessNode } from '../shared/programs/process-node.js';
import { startGuard } from '../shared/programs/start-guard.js';
import { socketsHeldBy } from './sockets.js';
import type { Variables } from './variables.js';

/** The application's name in reports and in `neverKill`. */
export const APP = 'app';
export const APP_NODE = 'n1';

/** A command line for the shell, and what it runs with. */
export interface HostCommand {
  readonly line: string;
  readonly folder: string;
  readonly env: Variables;
  /** Puts the shell inside the fence. */
  readonly around?: (argv: Argv) => Argv;
}

/** The application of `--start`, which consists of all processes that its command starts on this machine. */
export class HostNode extends ProcessNode {
  instance: LiveInstance;
  /** Where it answers. Known once it has started. */
  address: Endpoint = { host: LOOPBACK, port: 0 };
  #whySpared: string | undefined;

  private constructor(instance: Instance, { runId, runDir, clock }: ProvisionRequest, context: ClusterContext) {
    const { onUnexpectedExit } = context;
    const way = (): never => {
      throw new FaultlineError('no-such-way', `${APP} gets the addresses of other services from its environment`);
    };
    const place = { name: APP_NODE, index: 0, ports: new Map<string, number>(), way };
    super({ ...place, runId, runDir, clock, faketime: undefined, onUnexpectedExit });
    this.instance = {
      ...instance,
      env: {},
      argv: [],
      isContainer: false,
      hosts: () => [],
      isHealthy: async () => true,
    };
  }

  /** Creates the node. Its processes end with the cluster, or else with this process. */
  static async create(instance: Instance, request: ProvisionRequest, context: ClusterContext): Promise<HostNode> {
    const { runId, runDir, log } = request;
    const node = new HostNode(instance, request, context);
    await node.prepare();
    noteResource(runDir, { kind: 'controller', runId, ...selfName() });
    const onFailure = (why: string): void => log(`${APP} will keep running if faultline is killed: ${why}`);
    context.defer('disconnect', startGuard('host-guard.js', [runId, runDir], onFailure));
    context.defer('stop', () => node[Symbol.asyncDispose]());
    return node;
  }

  override endpoint(): Endpoint {
    return this.address;
  }

  override listen(): Endpoint {
    return this.address;
  }

  /** Starts a command, whose end is no crash until `expectEnd` says so. Returns the path of its log. */
  async launch({ line, folder, env, around }: HostCommand, logFile: string): Promise<string> {
    // The trap makes the shell wait for the application's shutdown. Once the shell is gone, the rest is killed.
    const shell: Argv = ['sh', '-c', `trap : TERM; ${line}`];
    await this.start({ argv: around?.(shell) ?? shell, cwd: folder, env, logFile }, { mayEnd: true });
    return join(this.logDir, logFile);
  }

  sockets(): Promise<readonly Connection[]> {
    return socketsHeldBy(() => this.processIds());
  }

  spare(why: string): void {
    this.#whySpared = why;
  }

  override async signal(signal: NodeSignal): Promise<void> {
    const endsProgram = signal === 'SIGKILL' || signal === 'SIGTERM';
    if (endsProgram && this.#whySpared !== undefined) throw new FaultlineError(SPARED, this.#whySpared);
    await super.signal(signal);
  }

  /** What the reader of a verdict should know about the faults that it has declined. */
  warnings(): readonly string[] {
    if (this.#whySpared === undefined) return [];
    const remedy = `If that is intended, add to the test file: export const neverKill = ['${APP}'];`;
    return [`${APP} was never killed, because ${this.#whySpared}. ${remedy}`];
  }
}
