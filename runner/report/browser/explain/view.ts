import type { DrawnOperation, DrawnOrder, ExplainData, Scene } from '../../explain/page-data.js';
import { required } from '../dom.js';

/** What the reader can do in the diagram and the panels. Operations are named by id; -1 is none. */
export interface Actions {
  hover(id: number, preview?: boolean): void;
  select(id: number): void;
  goToStep(step: number): void;
}

/** The part of an order that the diagram shows, and whether that is all of it. */
export interface VisibleOrder extends DrawnOrder {
  readonly whole: boolean;
}

/** What each outcome means. */
export const OUTCOME_WORDS: Readonly<Record<DrawnOperation['outcome'], string>> = {
  ok: 'ok',
  unknown: 'unknown: it may take effect at any time after it began, or never',
  failed: 'failed: it had no effect',
};

/** The explanation of one key, and what the reader has chosen in it. */
export class View {
  readonly keyIndex: number;
  readonly finding: ExplainData;
  /** Whether the operations around the proof are shown too. */
  readonly showsAll: boolean;
  readonly data: Scene;
  readonly operations: ReadonlyMap<number, DrawnOperation>;
  readonly #core: ReadonlySet<number>;
  selected: DrawnOperation | undefined;
  hovered: DrawnOperation | undefined;
  /** Whether the diagram previews the order without the hovered operation. */
  preview = false;
  /** How many steps of the order are shown; undefined: all. */
  step: number | undefined;
  /** Whether the axis shows real time instead of the order of events. */
  realTime: boolean;

  /** Restores the view from a URL fragment, ignoring whatever is invalid in it. */
  constructor(
    keys: readonly ExplainData[],
    hash: string,
    readonly actions: Actions,
  ) {
    const fields = new URLSearchParams(hash.replace(/^#/, ''));
    const number = (name: string): number | undefined =>
      /^\d{1,9}$/.test(fields.get(name) ?? '') ? Number(fields.get(name)) : undefined;
    this.keyIndex = Math.min(keys.length - 1, number('key') ?? 0);
    this.finding = required(keys[this.keyIndex], 'explanation');
    this.#core = new Set(this.finding.core);
    this.step = number('step');
    this.showsAll = fields.has('all') ? fields.get('all') === '1' : this.#impliesAll(number('op'));
    this.data = this.showsAll ? this.finding.all : this.finding.proof;
    this.operations = new Map(this.data.operations.map((op) => [op.id, op]));
    this.selected = this.operations.get(number('op') ?? -1);
    this.realTime = this.data.timed && fields.get('time') === '1';
  }

  /** The URL fragment that restores this view. */
  get hash(): string {
    return this.hashWith({});
  }

  /** The URL fragment of this view with some fields changed. */
  hashWith(changes: Partial<Record<'key' | 'op' | 'step' | 'all', number | undefined>>): string {
    const { keyIndex, selected, step, realTime, showsAll } = this;
    const all = showsAll === this.#impliesAll(selected?.id) ? undefined : Number(showsAll);
    const time = realTime ? 1 : undefined;
    const fields = { key: keyIndex || undefined, op: selected?.id, step, time, all, ...changes };
    const pairs = Object.entries(fields).flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`));
    return `#${pairs.join('&')}`;
  }

  /** Without `all`, a step counts in the order of all operations, and an operation outside the proof is shown. */
  #impliesAll(op: number | undefined): boolean {
    if (this.otherCount === 0) return false;
    return this.step !== undefined || this.finding.all.operations.some(({ id }) => id === op && !this.isCore(id));
  }

  /** How many operations can be shown besides the proof. */
  get otherCount(): number {
    return this.finding.all.operations.length - this.finding.proof.operations.length;
  }

  /** The order to step through: the one without the selected operation, or else the longest. */
  get order(): DrawnOrder | undefined {
    return this.orderWithout(this.selected) ?? this.data.orders.find(({ without }) => without < 0);
  }

  get stepCount(): number {
    return Math.min(this.step ?? Infinity, this.order?.steps.length ?? 0);
  }

  get visibleOrder(): VisibleOrder | undefined {
    const order = (this.preview ? this.orderWithout(this.hovered) : undefined) ?? this.order;
    if (order === undefined) return undefined;
    const steps = order === this.order ? order.steps.slice(0, this.step) : order.steps;
    return { ...order, steps, whole: steps.length === order.steps.length };
  }

  /** The operation whose result no order can produce. */
  get blocked(): DrawnOperation | undefined {
    return this.operations.get(this.finding.blocked);
  }

  /** The blocked operation, if the longest order ends at it. */
  get deadEnd(): DrawnOperation | undefined {
    const { blocked } = this;
    return blocked !== undefined && blocked.end >= 0 && blocked.end === this.data.cut ? blocked : undefined;
  }

  orderWithout(op: DrawnOperation | undefined): DrawnOrder | undefined {
    return this.data.orders.find(({ without }) => without === op?.id);
  }

  /** The operation of an id that an order refers to. */
  operation(id: number): DrawnOperation {
    return required(this.operations.get(id), `operation ${id}`);
  }

  /** Whether an operation is among those that cannot all be right. */
  isCore(id: number): boolean {
    return this.#core.has(id);
  }

  eventName(rank: number): string {
    return `#${this.data.events[rank]?.[0]}`;
  }

  /** The time of an event; rank -1 is the last. */
  timeNs(rank: number): number {
    return this.data.events.at(rank)?.[1] ?? 0;
  }

  /** `#3–#7`, or `#3, open`. */
  interval({ begin, end }: DrawnOperation): string {
    return this.eventName(begin) + (end < 0 ? ', open' : `–${this.eventName(end)}`);
  }
}

/** Whether `a` ended before `b` began. */
export function precedes(a: DrawnOperation, b: DrawnOperation): boolean {
  return a.end >= 0 && a.end < b.begin;
}

/** The ranks of an operation's events. */
export function ranksOf({ begin, end }: DrawnOperation): readonly number[] {
  return end < 0 ? [begin] : [begin, end];
}
