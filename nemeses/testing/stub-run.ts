import { rememberGroups, tierOf, type NodeSignal, type ProgramState, type Run, type Tier } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';

/** A node without a program or files. */
class StubNode {
  #state: ProgramState = 'running';
  readonly disk = { list: async () => [] };

  constructor(
    readonly name: string,
    readonly tier: Tier | undefined,
  ) {}

  readonly state = async () => this.#state;
  readonly restart = async () => void (this.#state = 'running');
  readonly lastEnd = async () => undefined;
  readonly expectEnd = () => undefined;

  async signal(signal: NodeSignal): Promise<void> {
    this.#state = ({ SIGKILL: 'stopped', SIGTERM: 'stopped', SIGSTOP: 'paused', SIGCONT: 'running' } as const)[signal];
  }
}

export interface StubSystem {
  readonly nodes: number;
  readonly tiers?: readonly Tier[];
  /** The members of each group. The first leads it. */
  readonly groups?: Readonly<Record<string, readonly string[]>>;
}

/** `nodesFrom(2, 4)` is n2, n3 and n4. */
export function nodesFrom(first: number, last: number): readonly string[] {
  return Array.from({ length: last - first + 1 }, (_, i) => `n${first + i}`);
}

export function tier(name: string, nodes: readonly string[], more: Partial<Tier> = {}): Tier {
  return { name, nodes, hasClients: false, keepsData: true, ...more };
}

/** Two gateways, three masters, three volume servers and a filer. */
export const OBJECT_STORE: StubSystem = {
  nodes: 9,
  tiers: [
    tier('gateway', nodesFrom(1, 2), { hasClients: true, keepsData: false }),
    tier('master', nodesFrom(3, 5)),
    tier('volume', nodesFrom(6, 8)),
    tier('filer', ['n9']),
  ],
};

/** Three shards on five nodes. */
export const SHARDED: StubSystem = {
  nodes: 5,
  groups: { a: ['n1', 'n2', 'n3'], b: ['n3', 'n4', 'n2'], c: ['n5', 'n4', 'n3'] },
};

/** A run in which faults choose their targets as usual, but nothing else happens. */
export function stubRun({ nodes: count, tiers, groups = {} }: StubSystem, more: object = {}): Run {
  const nodes = nodesFrom(1, count).map((name) => new StubNode(name, tierOf(name, tiers)));
  const net = { apply: async () => ({}), clear: async () => undefined, stats: async () => [], probe: async () => [] };
  const status = async ({ name }: { readonly name: string }) => {
    const joined = Object.entries(groups).filter(([, members]) => members.includes(name));
    return { groups: Object.fromEntries(joined.map(([group, [leader]]) => [group, { leader }])) };
  };
  const run = testRun({
    cluster: { nodes, net, supports: () => true, unexpectedExits: () => [] },
    system: { name: 'stub', status, ready: async () => undefined, powerLoss: async () => 'lost nothing' },
    tiers,
    timeMs: 120_000,
    ...more,
  });
  rememberGroups(run, groups);
  return run;
}
