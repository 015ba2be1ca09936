/** Names the transactions, keys and values of one violation. */
import {
  answeredBy,
  canonical,
  groupBy,
  INITIAL,
  shorten,
  stepKey,
  type AnomalyActor,
  type Operation,
} from '../../src/internal.js';
import { countBelow } from '../shared/sorted.js';
import type { Dependency, Violation } from './decision.js';
import type { QueriedTransactions } from './steps.js';

/** Lists up to this length are shown whole. */
const SHORT_LIST = 5;
/** Stands for elements that are left out. */
const GAP = -1;

/** The transactions of a violation, the steps that prove it, and words for both. */
export class Scene {
  readonly transactions: QueriedTransactions;
  readonly violation: Violation;
  /** The cycle, starting at the transaction that began first. */
  readonly cycle: readonly Dependency[];
  /** The transactions, in the order of their names. */
  readonly rows: readonly number[];
  /** The number in each transaction's name, and the steps that are shown of it. A cycle can be very long. */
  readonly #numbers: ReadonlyMap<number, number>;
  readonly #steps: ReadonlyMap<number, readonly number[]>;
  /** The elements that a shortened list must keep. */
  readonly #elements: ReadonlySet<number>;
  readonly #room: number;

  /** `room` is the number of characters for a name or a value. A list may take twice as many. */
  constructor(transactions: QueriedTransactions, violation: Violation, room = 30) {
    this.transactions = transactions;
    this.violation = violation;
    this.#room = room;
    const { cycle, steps, version = INITIAL } = violation;
    const start = cycle.reduce((best, { from }, i) => (from < (cycle[best]?.from ?? 0) ? i : best), 0);
    this.cycle = [...cycle.slice(start), ...cycle.slice(0, start)];
    const edges = [...this.cycle, ...this.cycle.flatMap(otherCase)];
    const proving = [...steps, ...edges.flatMap(({ fromStep, toStep }) => [fromStep ?? [], toStep ?? []].flat())];
    // A list that lacks an element needs no witness: lists only grow.
    const witnesses = edges.flatMap(({ why, order }) =>
      order !== undefined && 'step' in order && (why === 'ww' || !transactions.hasLists) ? order.step : [],
    );
    const shown = [...new Set([...proving, ...witnesses, ...(this.rivalRead() ?? [])])].sort((a, b) => a - b);
    this.#steps = groupBy(shown, (step) => this.row(step));
    const actors = [
      ...edges.map(({ from }) => from),
      ...proving.toSorted((a, b) => a - b).map((step) => this.row(step)),
    ];
    this.rows = [...new Set([...actors, ...witnesses.map((step) => this.row(step))])];
    this.#numbers = new Map(this.rows.map((row, i) => [row, i + 1]));
    const last = (step: number): number => this.versions(step).at(-1) ?? INITIAL;
    this.#elements = new Set([version, ...proving.map(last), ...(this.fork() ?? [])]);
  }

  row(step: number): number {
    return countBelow(this.transactions.firstStep, step + 1) - 1;
  }

  /** The position of a step in its transaction, as the history has it. */
  place(step: number): number {
    const { queries, firstStep } = this.transactions;
    return queries?.place[step] ?? step - (firstStep[this.row(step)] as number);
  }

  /** The invocation of a transaction. */
  event(row: number): number {
    return this.transactions.operation(row).invoke.index;
  }

  name(row: number): string {
    return `T${this.#numbers.get(row)}`;
  }

  /** The name of a step's transaction. */
  who(step: number): string {
    return this.name(this.row(step));
  }

  /** `x`, `k1/a` for the key a of the group k1, or `key 3` if the name alone would be misread. */
  key(step: number): string {
    const { group, name } = this.transactions.keyName(this.transactions.key[step] as number);
    const text = [...(group === undefined ? [] : [group]), name].map((part) => stepKey(part, this.#room)).join('/');
    const beginsWithLetter = /^\p{L}/u.test(text);
    return beginsWithLetter && text !== 'a' ? text : `key ${text}`;
  }

  /** The versions that a step wrote or read, in their order. */
  versions(step: number): readonly number[] {
    const { hasLists, isWrite, value, listParent, listLast } = this.transactions;
    let list = value[step] as number;
    if (!hasLists || isWrite[step] === 1) return list < 0 ? [] : [list];
    const elements: number[] = [];
    for (; list >= 0; list = listParent[list] as number) elements.push(listLast[list] as number);
    return elements.reverse();
  }

  version(version: number): string {
    return shorten(canonical(this.transactions.versionValue(version)), this.#room);
  }

  /** What a step wrote or read. A long list keeps its end and the elements that the violation is about. */
  value(step: number): string {
    const versions = this.versions(step);
    if (!this.transactions.hasLists || this.transactions.isWrite[step] === 1)
      return versions[0] === undefined ? this.#initial(step) : this.version(versions[0]);
    const isKept = (version: number, i: number): boolean =>
      versions.length <= SHORT_LIST || i >= versions.length - 2 || this.#elements.has(version);
    const kept = versions.map((version, i) => (isKept(version, i) ? version : GAP));
    // Each item takes three characters or more, so what is cut off here would not fit anyway.
    const items = kept.filter((item, i) => item !== GAP || kept[i - 1] !== GAP).slice(-this.#room);
    const shown = items.map((item) => (item === GAP ? '…' : this.version(item)));
    while (shown.length > 2 && shown.join(', ').length > 2 * this.#room) shown.splice(0, shown[2] === '…' ? 3 : 2, '…');
    return `[${shown.join(', ')}]`;
  }

  /** A register's initial value is no version, so only the operation has it. */
  #initial(step: number): string {
    const steps = this.transactions.operation(this.row(step)).completion?.value;
    const read: unknown = Array.isArray(steps) ? steps[this.place(step)] : undefined;
    return Array.isArray(read) ? shorten(canonical(read[2] ?? null), this.#room) : 'its initial value';
  }

  /** "read x = [1, 2]", "appended 3 to x" or "wrote x = 3". */
  did(step: number): string {
    const { hasLists, isWrite } = this.transactions;
    if (isWrite[step] === 1 && hasLists) return `appended ${this.value(step)} to ${this.key(step)}`;
    return `${isWrite[step] === 1 ? 'wrote' : 'read'} ${this.key(step)} = ${this.value(step)}`;
  }

  /** A write as a noun: "append of 3 to x" or "write of x = 3". */
  write(step: number): string {
    if (this.transactions.hasLists) return `append of ${this.value(step)} to ${this.key(step)}`;
    return `write of ${this.key(step)} = ${this.value(step)}`;
  }

  /** In a lost update, the read by which the other writer saw the same state, if there is one. */
  rivalRead(): readonly [number] | undefined {
    const { isWrite, key, value } = this.transactions;
    const [read = 0, , other] = this.violation.steps;
    if (this.violation.kind !== 'lost-update' || other === undefined) return undefined;
    for (let step = other - this.place(other); step < other; step++)
      if (isWrite[step] === 0 && key[step] === key[read] && value[step] === value[read]) return [step];
    return undefined;
  }

  /** For two lists of incompatible order, the first elements in which they differ. */
  fork(): readonly number[] | undefined {
    if (this.violation.kind !== 'incompatible-order') return undefined;
    const lists = this.violation.steps.map((step) => this.versions(step));
    const at = lists[0]?.findIndex((version, i) => version !== lists[1]?.[i]) ?? 0;
    return lists.flatMap((list) => list[at] ?? []);
  }

  /** What puts the writer of the earlier version first, if a single fact does: real time, a session or a read. */
  precedence(edge: Dependency): Dependency | undefined {
    const links = otherCase(edge);
    const supposed = links.find(({ order }) => order?.by === 'assumption');
    const last = (step = 0): number | undefined => this.versions(step).at(-1);
    if (links.length !== 2 || supposed?.why !== 'ww') return undefined;
    const isOpposite = last(supposed.fromStep) === last(edge.toStep) && last(supposed.toStep) === last(edge.fromStep);
    return isOpposite ? links.find(({ why }) => why !== 'ww' && why !== 'rw') : undefined;
  }

  /** The dependencies whose order of versions is known only by trying the opposite one. */
  supposed(): readonly Dependency[] {
    return this.cycle.filter((edge) => edge.order?.by === 'inference' && this.precedence(edge) === undefined);
  }

  /** The name of a read's transaction if that read is shown, and otherwise its event. */
  reader(step: number): string {
    const row = this.row(step);
    return this.stepsOf(row).includes(step) ? this.name(row) : `#${this.event(row)}`;
  }

  /** The steps of a transaction that are shown. */
  stepsOf(row: number): readonly number[] {
    return this.#steps.get(row) ?? [];
  }

  actor(row: number): AnomalyActor {
    const { firstStep } = this.transactions;
    const steps = this.stepsOf(row).map((step) => this.did(step));
    const omitted = (firstStep[row + 1] as number) - (firstStep[row] as number) - steps.length;
    const { outcome, ...role } = this.role(row);
    return { ...role, steps, ...(omitted > 0 && { omitted }), outcome };
  }

  /** An actor without its steps. */
  role(row: number): Required<Omit<AnomalyActor, 'steps' | 'omitted'>> {
    const operation = this.transactions.operation(row);
    const { invoke } = operation;
    const node = answeredBy(operation);
    const pause = invoke.pauseMs === undefined ? '' : `, pausing for ${(invoke.pauseMs / 1000).toFixed(1)} s`;
    const by = `process ${invoke.process}${node === undefined ? '' : ` at ${node}`}${pause}`;
    return { event: invoke.index, name: this.name(row), by, outcome: this.#outcomeOf(operation) };
  }

  #outcomeOf({ completion }: Operation): string {
    if (completion?.type === 'ok') return 'committed';
    if (completion?.type === 'fail') return 'failed';
    // A transaction of unknown outcome is part of a cycle only if it is known to have committed.
    return this.cycle.length > 0 ? 'not acknowledged, but a read shows that it committed' : 'outcome unknown';
  }
}

/** The cycle that arises if the order behind a dependency is reversed. */
export function otherCase({ order }: Dependency): readonly Dependency[] {
  return order?.by === 'inference' ? (order.otherwise ?? []) : [];
}
