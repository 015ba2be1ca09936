import { join } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { FaultlineError, realClock, type DiskFault } from '../../../src/index.js';
import { findFaketime } from '../../shared/clocks/faketime.js';
import { NodeClock } from '../../shared/process/clock.js';
import {
  CONTROLLER_VARIABLE,
  formatName,
  NODE_VARIABLE,
  RUN_VARIABLE,
  selfName,
} from '../../shared/programs/ledger.js';
import { ProcessNode } from '../../shared/programs/process-node.js';
import { LinkAgent } from './link-agent.js';
import { nodeRequestSchema, type KeeperConfig, type NodeRequest } from './keeper-requests.js';

/** What a program gets of the environment that the user has on this host. */
const INHERITED = ['PATH', 'HOME', 'USER', 'LANG', 'LC_ALL', 'TZ', 'TMPDIR', 'LD_LIBRARY_PATH'] as const;

const compress = promisify<Buffer, Buffer>(gzip);

const NODE_OPS: ReadonlySet<string> = new Set(nodeRequestSchema.options.map((option) => option.shape.op.value));

/** Between hosts there is nothing of ours to dial. */
function noWay(): never {
  throw new FaultlineError('no-such-way', 'peers are reached at their hosts');
}

/**
 * What a host does for a run: a node like one of the local cluster, and the agent for its links, which alone has root.
 */
export class Keeper {
  readonly #node: ProcessNode;
  readonly #links: LinkAgent | undefined;
  readonly #strains = new Map<number, DiskFault>();

  /** `rootPrefix` is what a command that needs root begins with; `tell` gets events for the controller. */
  constructor(
    config: KeeperConfig,
    rootPrefix: readonly string[],
    tell: (event: Readonly<Record<string, unknown>>) => void,
  ) {
    const { runId, node: name, index, folder, ports } = config;
    const clock = realClock();
    const library = config.clock ? findFaketime() : undefined;
    this.#node = new ProcessNode({
      name,
      index,
      runId,
      runDir: folder,
      ports: new Map(Object.entries(ports)),
      way: noWay,
      alias: noWay,
      wayForAll: noWay,
      source: undefined,
      environment: Object.fromEntries(
        INHERITED.flatMap((variable) =>
          process.env[variable] === undefined ? [] : [[variable, process.env[variable]]],
        ),
      ),
      marks: { [RUN_VARIABLE]: runId, [NODE_VARIABLE]: name, [CONTROLLER_VARIABLE]: formatName(selfName()) },
      clock,
      ...(library === undefined
        ? {}
        : { wallClock: new NodeClock(join(folder, 'nodes', name, 'clock', 'rc'), library, clock) }),
      onUnexpectedExit: (exit) => tell({ event: 'unexpected-exit', exit }),
    });
    this.#links = config.links ? new LinkAgent(config, rootPrefix, tell) : undefined;
  }

  async prepare(): Promise<void> {
    await this.#node.prepare();
  }

  /** Throws FaultlineError, and what zod says of a request that is none. */
  async perform(request: { readonly op?: unknown }): Promise<unknown> {
    if (request.op === 'ping') return {};
    if (typeof request.op === 'string' && NODE_OPS.has(request.op))
      return this.#perform(nodeRequestSchema.parse(request));
    if (this.#links === undefined)
      throw new FaultlineError(
        'no-links',
        `${this.#node.name}: this run has no need of link faults, and its links were not prepared for any`,
      );
    const { op, ...rest } = request;
    return this.#links.ask({ op: String(op), ...rest });
  }

  /** Opens every link and ends every program. Idempotent. */
  async quiet(): Promise<void> {
    const ends = await Promise.allSettled([this.#node[Symbol.asyncDispose](), this.#links?.[Symbol.asyncDispose]()]);
    const failed = ends.find((end) => end.status === 'rejected');
    if (failed !== undefined) throw failed.reason;
  }

  async #perform(request: NodeRequest): Promise<unknown> {
    const node = this.#node;
    switch (request.op) {
      case 'start':
        return node.start(request.program);
      case 'restart':
        return node.restart({ mayEnd: request.mayEnd });
      case 'signal':
        return node.signal(request.signal);
      case 'state':
        return node.state();
      case 'lastEnd':
        return node.lastEnd();
      case 'expectEnd':
        return node.expectEnd(request.expected);
      case 'exec':
        return node.exec(request.argv, request);
      case 'wipe':
        return node.wipe();
      case 'setClock':
        return node.setClock(request.setting);
      case 'programWallMs':
        return node.programWallMs();
      case 'list':
        return node.disk.list();
      case 'read':
        return (await compress(await node.disk.read(request.path, request.at, request.length))).toString('base64');
      case 'patch':
        return node.disk.patch(request.path, request.at, Buffer.from(request.base64, 'base64'));
      case 'truncate':
        return node.disk.truncate(request.path, request.length);
      case 'rename':
        return node.disk.rename(request.from, request.to);
      case 'replace':
        return node.disk.replace(request.from, request.to, request.keep);
      case 'strainSync': {
        const strain = this.#strains.size + 1;
        this.#strains.set(
          strain,
          await (request.delayMs === null ? node.disk.failSync() : node.disk.slow(request.delayMs)),
        );
        return strain;
      }
      case 'endSync':
        return this.#strains.get(request.strain)?.end();
      case 'quiet':
      case 'leave':
        return this.quiet();
    }
  }
}
