import { groupBy } from '../../src/internal.js';
import { Digraph } from '../shared/digraph.js';
import type { Guarantee } from './levels.js';
import type { Register, Step, Steps, Version } from './steps.js';

/** Why one version must be older than another: an edge of a version order. */
export interface Reason {
  /**
   * The earlier and the later step of a session. If a single cas is the reason, both are that cas. If the reason is
   * that the initial value is the oldest, both are -1.
   */
  readonly earlier: number;
  readonly later: number;
}

/**
 * Constraints on the version order of one register. The first nodes are the versions. The others are helper nodes that
 * represent several versions at once.
 */
export interface VersionDemands {
  readonly graph: Digraph;
  /** Returns the reason for a path of edges from one version to the next. */
  readonly reasonOf: (path: readonly number[]) => Reason;
}

/** One session's steps on one register, in session order. */
type SessionSteps = readonly number[];

/**
 * Builds the constraints that a session guarantee puts on a register's version order. In addition, the initial version
 * is the oldest, and a cas writes a newer version than it replaces. The guarantee holds if and only if some order of
 * all versions satisfies the constraints, that is, if and only if they are acyclic. Many-to-one constraints (a
 * session's writes before a read, or its reads before a write) pass through range nodes, which keeps the number of
 * edges at O(n log n).
 */
export function demandsOf(guarantee: Guarantee, history: Steps, register: Register): VersionDemands {
  const { steps, versions } = history;
  const local = new Map(register.versions.map((id, i) => [id, i]));
  const graph = new Digraph(register.versions.length);
  const node = (version: number): number => local.get(version) as number;
  const demand: Demand = { graph, steps, node };
  register.versions.forEach((id, i) => {
    if (i > 0) graph.edge(0, i, -1);
    for (const cas of (versions[id] as Version).consumers) graph.edge(i, node((steps[cas] as Step).makes), cas);
  });
  for (const session of sessionsOf(history, register)) DEMANDS[guarantee](demand, session);
  return {
    graph,
    reasonOf: (path) => ({ earlier: graph.label(path[0] as number), later: graph.label(path.at(-1) as number) }),
  };
}

interface Demand {
  readonly graph: Digraph;
  readonly steps: readonly Step[];
  readonly node: (version: number) => number;
}

/** Groups the steps by session. Indeterminate steps are listed by invocation, but later steps need not follow them. */
function sessionsOf({ steps }: Steps, register: Register): readonly SessionSteps[] {
  return [...groupBy(register.steps, (id) => (steps[id] as Step).session).values()];
}

const DEMANDS: Readonly<Record<Guarantee, (demand: Demand, session: SessionSteps) => void>> = {
  'read-your-writes': readYourWrites,
  'monotonic-reads': monotonicReads,
  'monotonic-writes': monotonicWrites,
  'writes-follow-reads': writesFollowReads,
};

/**
 * If a session writes w and then reads another value v, w precedes v. `demanded` tracks the writes already ordered
 * before v, so that each constraint is added once.
 */
function readYourWrites({ graph, steps, node }: Demand, session: SessionSteps): void {
  const certainWrites = session.filter((id) => (steps[id] as Step).certain && (steps[id] as Step).makes >= 0);
  const place = new Map(certainWrites.map((id, i) => [(steps[id] as Step).makes, i]));
  const ranges = new Ranges(
    graph,
    certainWrites.map((id) => ({ node: node((steps[id] as Step).makes), label: id })),
  );
  const demanded = new Map<number, number>();
  let written = 0;
  for (const id of session) {
    const { needs, makes, certain } = steps[id] as Step;
    if (needs >= 0) {
      const from = demanded.get(needs) ?? 0;
      const self = place.get(needs) ?? written;
      ranges.before(from, Math.min(self, written), node(needs), id);
      ranges.before(Math.max(from, self + 1), written, node(needs), id);
      demanded.set(needs, written);
    }
    if (makes >= 0 && certain) written++;
  }
}

/**
 * Covers the values seen by reads and by cas, except for a read after a cas. The session wrote in that cas, so
 * `read-your-writes` decides whether the read may be older. Terry et al. and Viotti & Vukolić ("Consistency in
 * Non-Transactional Distributed Storage Systems", ACM Computing Surveys 49(1), 2016) define the guarantee for reads
 * only, so a lagging replica keeps it even if its clients write elsewhere.
 */
function monotonicReads({ graph, steps, node }: Demand, session: SessionSteps): void {
  // The constraint is transitive, so adjacent steps are enough.
  const last = { read: -1, cas: -1 };
  for (const id of session) {
    const { role, needs, certain } = steps[id] as Step;
    if (role === 'write') continue;
    for (const earlier of role === 'read' ? [last.read] : [last.read, last.cas]) {
      const seen = steps[earlier]?.needs ?? needs;
      if (seen !== needs) through(graph, node(seen), earlier, node(needs), id);
    }
    if (certain) last[role] = id;
  }
}

function monotonicWrites({ graph, steps, node }: Demand, session: SessionSteps): void {
  let last = -1;
  for (const id of session) {
    const { makes, certain } = steps[id] as Step;
    if (makes < 0) continue;
    const earlier = steps[last]?.makes ?? makes;
    if (earlier !== makes) through(graph, node(earlier), last, node(makes), id);
    if (certain) last = id;
  }
}

/** Links every version read so far to the version written, through a chain of helper nodes. */
function writesFollowReads({ graph, steps, node }: Demand, session: SessionSteps): void {
  let before = -1;
  for (const id of session) {
    const { needs, makes, certain } = steps[id] as Step;
    if (makes >= 0 && before >= 0) graph.edge(before, node(makes), id);
    if (needs < 0 || !certain) continue;
    const next = graph.node();
    if (before >= 0) graph.edge(before, next, id);
    graph.edge(node(needs), next, id);
    before = next;
  }
}

/** Adds two edges joined by a helper node. The first is labeled with the earlier step, the second with the later. */
function through(graph: Digraph, from: number, earlier: number, to: number, later: number): void {
  const between = graph.node();
  graph.edge(from, between, earlier);
  graph.edge(between, to, later);
}

/** A segment tree over graph nodes. Its inner nodes represent ranges. */
class Ranges {
  readonly #graph: Digraph;
  readonly #size: number;
  readonly #leaves: readonly { readonly node: number; readonly label: number }[];
  readonly #inner = new Map<number, number>();

  constructor(graph: Digraph, leaves: readonly { readonly node: number; readonly label: number }[]) {
    this.#graph = graph;
    this.#leaves = leaves;
    this.#size = leaves.length;
  }

  /** Orders the leaves from..to-1 before a node. */
  before(from: number, to: number, node: number, label: number): void {
    for (let low = from + this.#size, high = to + this.#size; low < high; low >>= 1, high >>= 1) {
      if (low & 1) this.#graph.edge(this.#node(low++), node, label);
      if (high & 1) this.#graph.edge(this.#node(--high), node, label);
    }
  }

  /**
   * Positions from `size` up are leaves, and position p has the children 2p and 2p+1. Each leaf is connected through
   * its own helper node, by an edge that carries the leaf's label.
   */
  #node(position: number): number {
    const known = this.#inner.get(position);
    if (known !== undefined) return known;
    const made = this.#graph.node();
    this.#inner.set(position, made);
    const leaf = this.#leaves[position - this.#size];
    if (leaf !== undefined) this.#graph.edge(leaf.node, made, leaf.label);
    else for (const child of [2 * position, 2 * position + 1]) this.#graph.edge(this.#node(child), made, -1);
    return made;
  }
}
