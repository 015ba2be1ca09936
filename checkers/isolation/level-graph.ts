import { OUTCOME } from '../../src/internal.js';
import type { Chains } from './chains.js';
import { INNER, ONWARD, RT, RW, SO, WR, WW, type Graph } from './graph.js';
import type { Observed } from './observed.js';
import type { Rules } from './rules.js';
import { MARK, NONE, nones } from './steps.js';

/** An edge as [from, to, kind, step]. The step is the read of `wr` and `rw`, and the later state of `ww`. */
export type Edge = readonly [from: number, to: number, kind: number, step: number];

/** One in this many links between moments counts toward a path's length, so that no search follows all of them. */
const FREE_MOMENTS = 1024;

/**
 * The graph of one level, with the edges that hold for any order of the open chains. It stays linear in size by two
 * kinds of auxiliary node. A chain's *exit* follows all reads of its last state. A *moment* follows the transactions
 * that have completed, and precedes those that are invoked later.
 */
export class LevelGraph {
  readonly history: Observed;
  readonly chains: Chains;
  readonly rules: Rules;
  readonly graph: Graph;
  /** The nodes of each transaction: 1 or 2. */
  readonly points: number;
  /** Edges that close cycles. If there are none, the graph's ranks are a topological order. */
  readonly closing: readonly number[];

  readonly #rows: number;
  /** How far before its commit a writer must follow the previous one: 1 at its start, or else 0. */
  readonly #lead: number;
  readonly #isStepByStep: boolean;
  readonly #hasExits: boolean;
  /** While edges are added: each transaction's latest `wr` edge out of it and `rw` edge into it, plus one. */
  readonly #latestWr: Int32Array;
  readonly #latestRw: Int32Array;
  /** The number of edges before those of the transaction that is being added. */
  #earlierEdges = 0;

  /** With fewer `rows` than the history has, the graph is only good for finding cycles. */
  constructor(history: Observed, chains: Chains, rules: Rules, graph: Graph, rows = history.size) {
    this.history = history;
    this.chains = chains;
    this.rules = rules;
    this.graph = graph;
    this.points = rules.writers === undefined ? 1 : 2;
    this.#rows = rows;
    this.#lead = rules.writers === 'apart' ? 1 : 0;
    this.#isStepByStep = rules.view?.stepByStep === true;
    this.#hasExits = rules.rw !== undefined;
    graph.reset(this.exit(this.#hasExits ? chains.first.length : 0), 2 * history.steps + 4 * history.size);
    const scratch = graph.scratch();
    this.#latestWr = scratch.subarray(0, history.size);
    this.#latestRw = scratch.subarray(history.size, 2 * history.size);
    this.#addTransactions(rules.ignoresReads !== true, rules.rw);
    this.#addOpenChains();
    if (rules.sessions) this.#addSessions();
    if (rules.time !== undefined) this.#addTime(rules.time);
    this.closing = graph.sort(this.#commitsInTime());
    const mayBeSearched = rows === history.size && this.closing.length === 0;
    if (this.#hasExits && mayBeSearched) this.#rankExitsEarly();
  }

  start(row: number): number {
    return this.points * row;
  }

  commit(row: number): number {
    return this.points * (row + 1) - 1;
  }

  exit(chain: number): number {
    return this.points * this.history.size + chain;
  }

  /** The node at which a chain's first state is committed. */
  opening(chain: number): number {
    return this.commit(this.history.rowOf[this.chains.first[chain]!]!);
  }

  /** The edges that put one chain before another of the same key. */
  edgesBetween(earlier: number, later: number): readonly Edge[] {
    const { rowOf, steps } = this.history;
    const last = this.chains.last[earlier]!;
    const first = this.chains.first[later]!;
    const edges: Edge[] = [];
    if (last < steps) edges.push([this.commit(rowOf[last]!), this.#overwriter(first), WW, first]);
    if (this.#hasExits) edges.push([this.exit(earlier), this.opening(later), ONWARD, first]);
    return edges;
  }

  /** Adds what `edgesBetween` lists. This and `areRanked` are called for every chain, so they allocate nothing. */
  addBetween(earlier: number, later: number): void {
    const { rowOf, steps } = this.history;
    const last = this.chains.last[earlier]!;
    const first = this.chains.first[later]!;
    if (last < steps) this.graph.add(this.commit(rowOf[last]!), this.#overwriter(first), WW, first);
    if (this.#hasExits) this.graph.add(this.exit(earlier), this.opening(later), ONWARD, first);
  }

  /** Whether the edges between two open chains would all lead to a higher rank. */
  areRanked(earlier: number, later: number): boolean {
    const { rank } = this.graph;
    const opening = this.opening(later);
    const closing = this.commit(this.history.rowOf[this.chains.last[earlier]!]!);
    if (rank[closing]! >= rank[opening - this.#lead]!) return false;
    return !this.#hasExits || rank[this.exit(earlier)]! < rank[opening]!;
  }

  /** Whether `areRanked` holds for any ranks, once the open chains of each key are sorted by them. */
  isAlwaysRanked(): boolean {
    const { length } = this.chains;
    if (this.#hasExits) return false;
    for (let chain = this.history.keys; chain < length.length; chain++) if (length[chain] !== 1) return false;
    return true;
  }

  /** Whether real time orders two nodes of transactions that write the same key. It saves the search for a path. */
  isEarlierInTime(node: number, laterNode: number): boolean {
    const { outcome, completed, invoked } = this.history;
    const row = Math.floor(node / this.points);
    const isEarlier = outcome[row] === OUTCOME.ok && completed[row]! < invoked[Math.floor(laterNode / this.points)]!;
    return isEarlier && this.rules.time !== undefined;
  }

  isUpdate(row: number): boolean {
    const { firstStep, isWrite } = this.history;
    for (let step = firstStep[row]!; step < firstStep[row + 1]!; step++) if (isWrite[step] === 1) return true;
    return false;
  }

  /** The node that must follow the commit of the state before this one. */
  #overwriter(state: number): number {
    return this.commit(this.history.rowOf[state]!) - this.#lead;
  }

  /** Adds the edges that follow from the reads and writes of each committed transaction. */
  #addTransactions(hasWr: boolean, rw: Rules['rw']): void {
    const { committed, queries } = this.history;
    const marks = rw === 'items' ? queries?.mark : undefined;
    for (let row = 0; row < this.#rows; row++) {
      if (committed[row] === 1)
        this.#addSteps(row, hasWr, rw === 'updates' ? this.isUpdate(row) : rw !== undefined, marks);
    }
  }

  /** With `marks`, the absence of a row makes no `rw` edge. */
  #addSteps(row: number, hasWr: boolean, hasRw: boolean, marks: Uint8Array | undefined): void {
    const { steps, firstStep, source, rowOf } = this.history;
    const start = this.start(row);
    const commit = this.commit(row);
    this.#earlierEdges = this.graph.edges;
    if (start !== commit) this.graph.add(start, commit, INNER);
    for (let step = firstStep[row]!; step < firstStep[row + 1]!; step++) {
      const state = source[step]!;
      if (state === NONE) {
        this.#addWw(commit, step);
        continue;
      }
      const hasWriter = state < steps;
      if (hasWr && hasWriter) this.#addWr(rowOf[state]!, start, step);
      if (hasRw && marks?.[step] !== MARK.absent) this.#addRw(row, step, state);
    }
  }

  /** Puts each open chain after the first chain of its key. */
  #addOpenChains(): void {
    const { firstOpen, first } = this.chains;
    const endOfSteps = this.history.firstStep[this.#rows]!;
    for (let key = 0; key < this.history.keys; key++) {
      for (let chain = firstOpen[key]!; chain < firstOpen[key + 1]!; chain++)
        if (first[chain]! < endOfSteps) this.addBetween(key, chain);
    }
  }

  /** One edge stands for all reads from a writer. It names the last, or the first if that one binds the later reads. */
  #addWr(writer: number, start: number, read: number): void {
    const { graph } = this;
    const known = this.#latestWr[writer]! - 1;
    if (known < this.#earlierEdges) this.#latestWr[writer] = graph.add(this.commit(writer), start, WR, read) + 1;
    else if (!this.#isStepByStep) graph.setStep(known, read);
  }

  /** If a step is a state, puts its commit before the next state of its chain. */
  #addWw(commit: number, step: number): void {
    const { next, chainOf } = this.chains;
    const later = next[step]!;
    if (later !== NONE && chainOf[step] !== NONE) this.graph.add(commit, this.#overwriter(later), WW, later);
  }

  /** Puts a read of a state before the next state of its chain, or else before the exit, if a chain can follow. */
  #addRw(row: number, read: number, state: number): void {
    const { rowOf, key } = this.history;
    const { next, chainOf, firstOpen } = this.chains;
    const missed = next[state]!;
    if (missed === NONE) {
      const hasOpenChains = firstOpen[key[read]!] !== firstOpen[key[read]! + 1];
      if (hasOpenChains) this.graph.add(this.start(row), this.exit(chainOf[state]!), RW, read);
    } else if (rowOf[missed] !== row) {
      this.#addMiss(this.start(row), rowOf[missed]!, read);
    }
  }

  /** One edge stands for all reads that miss a writer, and names the last. */
  #addMiss(start: number, writer: number, read: number): void {
    const { graph } = this;
    const known = this.#latestRw[writer]! - 1;
    if (known >= this.#earlierEdges) graph.setStep(known, read);
    else this.#latestRw[writer] = graph.add(start, this.commit(writer), RW, read) + 1;
  }

  /** A transaction of unknown outcome may take effect at any later time, so it precedes nothing. */
  #addSessions(): void {
    const { committed, process, outcome } = this.history;
    const latest = new Map<number, number>();
    for (let row = 0; row < this.#rows; row++) {
      if (committed[row] === 0) continue;
      const before = latest.get(process[row]!);
      if (before !== undefined) this.graph.add(this.commit(before), this.start(row), SO);
      if (outcome[row] === OUTCOME.ok) latest.set(process[row]!, row);
    }
  }

  /** Builds one line of moments, or one for each key. */
  #addTime(scope: NonNullable<Rules['time']>): void {
    const { committed, outcome, firstStep, key, keys } = this.history;
    const events = this.history.events.subarray(0, 2 * this.#rows);
    const moments = new Moments(this.graph, scope === 'keys' ? keys : 1);
    for (let i = 0; i < events.length; i++) {
      const row = events[i]! >> 1;
      if (committed[row] === 0) continue;
      const isCompletion = (events[i]! & 1) === 1;
      if (isCompletion && outcome[row] !== OUTCOME.ok) continue;
      if (!isCompletion && scope === 'updates' && !this.isUpdate(row)) continue;
      const node = isCompletion ? this.commit(row) : this.start(row);
      if (scope === 'keys') {
        for (let step = firstStep[row]!; step < firstStep[row + 1]!; step++)
          moments.add(key[step]!, node, isCompletion);
      } else {
        moments.add(0, node, isCompletion);
      }
    }
  }

  /** The order of completions is the first guess at the order of commits. */
  #commitsInTime(): Int32Array {
    const { outcome } = this.history;
    const events = this.history.events.subarray(0, 2 * this.#rows);
    const commits = new Int32Array(this.#rows);
    let count = 0;
    for (let i = 0; i < events.length; i++) {
      const row = events[i]! >> 1;
      if ((events[i]! & 1) === 1 && outcome[row] === OUTCOME.ok) commits[count++] = this.commit(row);
    }
    return commits.subarray(0, count);
  }

  /** Nothing follows the exit of an open chain yet, so `sort` has put it last. */
  #rankExitsEarly(): void {
    const { rank, firstIn, nextIn, from } = this.graph;
    for (let exit = this.exit(this.history.keys); exit < this.exit(this.chains.first.length); exit++) {
      let latest = -1;
      for (let edge = firstIn[exit]!; edge >= 0; edge = nextIn[edge]!) latest = Math.max(latest, rank[from[edge]!]!);
      rank[exit] = latest + 0.5;
    }
  }
}

/** Lines of moments, which grow as the events of a history are added in their order. */
class Moments {
  readonly #graph: Graph;
  /** For each line, its latest moment, or NONE. */
  readonly #latest: Int32Array;
  /** For each line: 1 if more completions may lead into that moment, because nothing has been invoked since. */
  readonly #isOpen: Uint8Array;

  constructor(graph: Graph, lines: number) {
    this.#graph = graph;
    this.#latest = nones(lines);
    this.#isOpen = new Uint8Array(lines);
  }

  /** Leads a completed transaction's commit into a line, or the line into an invoked transaction's start. */
  add(line: number, node: number, isCompletion: boolean): void {
    if (isCompletion) {
      if (this.#isOpen[line] === 0) this.#extend(line);
      this.#graph.add(node, this.#latest[line]!, RT);
    } else {
      if (this.#latest[line] !== NONE) this.#graph.add(this.#latest[line]!, node, ONWARD);
      this.#isOpen[line] = 0;
    }
  }

  #extend(line: number): void {
    const previous = this.#latest[line]!;
    const moment = this.#graph.node();
    const kind = moment % FREE_MOMENTS === 0 ? RT : ONWARD;
    if (previous !== NONE) this.#graph.add(previous, moment, kind);
    this.#latest[line] = moment;
    this.#isOpen[line] = 1;
  }
}
