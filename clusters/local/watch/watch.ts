import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { join, resolve } from 'node:path';
import { MessageChannel, receiveMessageOnPort, Worker, type MessagePort } from 'node:worker_threads';
import {
  FaultlineError,
  messageOf,
  ownCall,
  waitUntil,
  type Clock,
  type ClusterContext,
  type ProvisionRequest,
} from '../../../src/internal.js';
import { bundleFolder } from '../../shared/programs/bundle-files.js';
import type { Command, NodeHome } from '../../shared/programs/node-home.js';
import { commandOf, findProcess } from '../../shared/programs/process-table.js';
import { isProgram } from '../namespaces/shell.js';
import { ConnectionLog, type Crossing } from './connection-log.js';
import { LAUNCH_VARIABLE, type Channel, type Launch, type Report } from './messages.js';
import { SocketSample } from './socket-sample.js';

/** A node whose program can be replaced unnoticed. */
export interface WatchedNode {
  readonly name: string;
  /** The PIDs of all processes of its program. */
  processIds(): readonly number[];
  startOver(): Promise<void>;
}

const LAUNCHER = 'watch-launcher.js';
const LAUNCH_MS = 10_000;
/** A warning that FFI is experimental would end up in the node's log. */
const QUIET = '--no-warnings';

/**
 * Sees each connection that the nodes' programs open, however brief it is. A launcher puts each program under a seccomp
 * filter, and a thread reports the calls that it suspends. Where that does not work, programs start as they are.
 */
export class ConnectionWatch {
  readonly #clock: Clock;
  readonly #context: ClusterContext;
  readonly #channel: Channel = { name: `faultline-watch-${randomUUID()}`, password: randomUUID() };
  readonly #log = new ConnectionLog();
  #nodes: readonly WatchedNode[] = [];
  #reports: MessagePort | undefined;
  /** The nodes whose programs start without the filter. */
  readonly #spared = new Set<string>();
  /** The nodes whose current program has begun to listen. */
  readonly #serving = new Set<string>();
  /** The nodes whose programs have set up io_uring. */
  readonly #withRings = new Set<string>();
  #isUnderLoad = false;
  /** Why connections may have been missed, as a clause. */
  #obstacle: string | undefined;

  private constructor(clock: Clock, context: ClusterContext) {
    this.#clock = clock;
    this.#context = context;
  }

  /** The watch is idle unless the run has faults for the links between its nodes. */
  static async start({ clock, needs, nodeCount }: ProvisionRequest, context: ClusterContext): Promise<ConnectionWatch> {
    const watch = new ConnectionWatch(clock, context);
    if (nodeCount > 1 && needs.some((need) => need.startsWith('link')))
      await watch.#supervise().catch((error: unknown) => (watch.#obstacle = messageOf(error)));
    return watch;
  }

  /** The same home, in which a node's programs start under the watch. */
  programHome(node: string, home: NodeHome): NodeHome {
    if (this.#reports === undefined) return home;
    return {
      address: home.address,
      listenAddress: home.listenAddress,
      enter: (command) => {
        const entering = home.enter(command);
        return entering instanceof Error ? entering : this.#launching(node, entering);
      },
      entered: async (pid) => {
        await this.#launched(node, pid);
        if (!isLauncher(pid)) await home.entered(pid);
      },
      reach: (path) => home.reach(path),
    };
  }

  /** Must be called before a program starts. */
  follow(nodes: readonly WatchedNode[]): void {
    this.#nodes = nodes;
  }

  /**
   * The connections from one node to another so far. The first call marks the start of the load: of the earlier ones,
   * only those count that are still open.
   */
  async crossings(): Promise<readonly Crossing[]> {
    if (this.#reports === undefined) return [];
    this.#catchUp();
    if (!this.#isUnderLoad) this.#log.forgetClosed(this.#nodes.flatMap((node) => node.processIds()));
    this.#isUnderLoad = true;
    return this.#log.crossings();
  }

  /** See `Cluster.unwatched`. `haveDialled` says that a node is known to have opened a TCP connection. */
  async obstacle(haveDialled = false): Promise<string | undefined> {
    this.#catchUp();
    if (this.#obstacle !== undefined || this.#withRings.size === 0) return this.#obstacle;
    const hasMissedAll = haveDialled && !this.#log.hasDialled;
    if (hasMissedAll || (await this.#hasMissedConnection())) this.#obstacle ??= 'they connect through io_uring';
    return this.#obstacle;
  }

  /** Many programs use io_uring only for files or polling, as Node.js does. A connection without a call shows more. */
  async #hasMissedConnection(): Promise<boolean> {
    const sample = new SocketSample();
    for (const node of this.#nodes.filter(({ name }) => this.#withRings.has(name))) {
      const connections = await sample.openedBy(node.processIds());
      // A call is reported before it goes on, so the report of each of these connections has been sent by now.
      this.#catchUp();
      if (connections.some((connection) => !this.#log.explains(node.name, connection))) return true;
    }
    return false;
  }

  #catchUp(): void {
    const reports = this.#reports;
    if (reports === undefined) return;
    for (let next = receiveMessageOnPort(reports); next !== undefined; next = receiveMessageOnPort(reports))
      this.#take(next.message as Report);
  }

  async #supervise(): Promise<void> {
    if (process.platform !== 'linux' || !['x64', 'arm64'].includes(process.arch))
      throw new Error('that needs Linux on x86-64 or ARM64');
    const { port1: reports, port2 } = new MessageChannel();
    const options = {
      workerData: { channel: this.#channel, reports: port2 },
      transferList: [port2],
      execArgv: [QUIET],
      env: {},
    };
    const supervisor = ownCall(() => new Worker(join(bundleFolder(), 'watch-supervisor.js'), options));
    await once(supervisor, 'message');
    supervisor.on('error', (cause) => {
      const message = `the watch of the nodes' connections has failed: ${messageOf(cause)}`;
      this.#context.onLost(new FaultlineError('watch-failed', message, { cause }));
    });
    supervisor.unref();
    this.#reports = reports.on('message', (report: Report) => this.#take(report));
    reports.unref();
    this.#context.defer('disconnect', () => reports.postMessage('end'));
  }

  #launching(node: string, command: Command): Command {
    const { argv, cwd, env } = command;
    this.#serving.delete(node);
    // A missing program fails better without the launcher.
    if (this.#spared.has(node) || !exists(command)) return command;
    const launch: Launch = { channel: this.#channel, node, argv, env };
    // Variables such as NODE_OPTIONS and LD_PRELOAD are meant only for the program.
    const marks = Object.entries(env).filter(([name]) => name.startsWith('FAULTLINE_'));
    const libraries = Object.entries(process.env).filter(([name]) => name === 'LD_LIBRARY_PATH');
    return {
      argv: [process.execPath, QUIET, join(bundleFolder(), LAUNCHER)],
      cwd,
      env: { ...Object.fromEntries([...marks, ...libraries]), [LAUNCH_VARIABLE]: JSON.stringify(launch) },
    };
  }

  async #launched(node: string, pid: number): Promise<void> {
    const isDone = (): boolean => this.#spared.has(node) || !isLauncher(pid);
    const patience = { clock: this.#clock, timeoutMs: LAUNCH_MS, intervalMs: 5 };
    await waitUntil('the program', isDone, patience).catch(() => undefined);
  }

  #take(report: Report): void {
    if (report.kind === 'listen') this.#serving.add(report.node);
    if (report.kind === 'hindered') this.#spare(report.node, report.why);
    else if (report.kind === 'unseen') this.#obstacle ??= report.why;
    else if (report.kind === 'ring') this.#withRings.add(report.node);
    else this.#log.add(report);
  }

  /** Starts a node's program again without the filter. Once it serves the load, that would be a fault of its own. */
  #spare(name: string, why: string): void {
    if (this.#spared.has(name)) return;
    this.#spared.add(name);
    this.#obstacle ??= why;
    const { onLost } = this.#context;
    if (this.#isUnderLoad && this.#serving.has(name)) {
      const hint = 'Run that program once when a node starts, and faultline leaves its connections unwatched.';
      onLost(new FaultlineError('watch-failed', `the nodes cannot be watched any longer: ${why}`, { hint }));
    } else {
      const node = this.#nodes.find((each) => each.name === name);
      node?.startOver().catch(onLost);
    }
  }
}

function exists({ argv: [file], cwd, env }: Command): boolean {
  const folders = file.includes('/') ? [''] : (env['PATH'] ?? '/usr/bin:/bin').split(':');
  return folders.some((folder) => isProgram(resolve(cwd, folder, file)));
}

function isLauncher(pid: number): boolean {
  const command = commandOf(pid);
  // The command line is also empty in the middle of an exec.
  return command === '' ? (findProcess(pid)?.state ?? 'dead') !== 'dead' : command.includes(LAUNCHER);
}
