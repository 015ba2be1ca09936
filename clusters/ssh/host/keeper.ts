import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { FaultlineError, realClock, type DiskFault } from '../../../src/internal.js';
import { allOf } from '../../shared/async.js';
import { findFaketime } from '../../shared/clocks/faketime.js';
import { fileHandlers } from '../../shared/disks/remote-files.js';
import type { AgentClient } from '../../shared/helpers/agent-requests.js';
import { dispatcher, type Dispatcher, type Handlers, type Message } from '../../shared/helpers/requests.js';
import { ProcessNode } from '../../shared/programs/process-node.js';
import { LinkAgent } from './link-agent.js';
import { KEEPER_REQUESTS, type KeeperConfig } from './keeper-requests.js';

const compress = promisify<Buffer, Buffer>(gzip);

/** Hosts connect to each other directly, without relays. */
function noWay(): never {
  throw new FaultlineError('no-such-way', 'SSH hosts connect to each other directly');
}

/** A host's part of a run: a node like those of the local cluster, and the link agent, which alone needs root. */
export class Keeper {
  /** Handles a request from the controller. */
  readonly perform: Dispatcher;
  readonly #node: ProcessNode;
  readonly #links: LinkAgent | undefined;
  readonly #strains: DiskFault[] = [];

  /** `rootPrefix` is prepended to commands that need root. `tell` sends an event to the controller. */
  constructor(config: KeeperConfig, rootPrefix: readonly string[], tell: (event: Message) => void) {
    const { runId, node: name, index, folder, ports } = config;
    this.#node = new ProcessNode({
      name,
      index,
      runId,
      runDir: folder,
      ports: new Map(Object.entries(ports)),
      way: noWay,
      clock: realClock(),
      faketime: config.clock ? findFaketime() : undefined,
      onUnexpectedExit: (exit) => tell({ event: 'unexpected-exit', exit }),
    });
    this.#links = config.links ? new LinkAgent(config, rootPrefix, tell) : undefined;
    this.perform = dispatcher(KEEPER_REQUESTS, this.#handlers(this.#node, tell));
  }

  async prepare(): Promise<void> {
    await this.#node.prepare();
  }

  /** Heals every link and kills every program. Idempotent. */
  async quiet(): Promise<void> {
    await allOf([this.#node[Symbol.asyncDispose](), this.#links?.[Symbol.asyncDispose]()]);
  }

  #handlers(node: ProcessNode, tell: (event: Message) => void): Handlers<typeof KEEPER_REQUESTS> {
    const { disk } = node;
    return {
      setup: (question) => this.#agent().setup(question),
      applyLinks: (question) => this.#agent().applyLinks(question),
      confirmLinks: () => this.#agent().confirmLinks(),
      takeHits: () => this.#agent().takeHits(),
      stats: () => this.#agent().stats(),
      heal: () => this.#agent().heal(),
      probeSend: (question) => this.#agent().probeSend(question),
      probeResult: (question) => this.#agent().probeResult(question),
      ...fileHandlers(disk),
      read: async ({ path, at, length }) => (await compress(await disk.read(path, at, length))).toString('base64'),
      start: ({ program }) => node.start(program),
      restart: (options) => node.restart(options),
      signal: ({ signal }) => node.signal(signal),
      state: () => node.state(),
      lastEnd: () => node.lastEnd(),
      expectEnd: ({ expected }) => node.expectEnd(expected),
      watchChildren: (request) =>
        node.watchChildren({ ...request, onDeath: (death) => tell({ event: 'child-death', death }) }),
      exec: ({ argv, ...options }) => node.exec(argv, options),
      wipe: () => node.wipe(),
      setClock: ({ setting }) => node.setClock(setting),
      programWallMs: () => node.programWallMs(),
      seenClocks: () => node.seenClocks(),
      strainSync: async ({ delayMs }) =>
        this.#strains.push(await (delayMs === null ? disk.failSync() : disk.slow(delayMs))),
      endSync: ({ strain }) => this.#strains[strain - 1]?.end() ?? Promise.reject(new Error(`no disk fault ${strain}`)),
      quiet: () => this.quiet(),
      leave: () => this.quiet(),
    };
  }

  #agent(): AgentClient {
    if (this.#links !== undefined) return this.#links.client;
    const why = 'this run did not request link faults, so its links are not set up for them';
    throw new FaultlineError('no-links', `${this.#node.name}: ${why}`);
  }
}
