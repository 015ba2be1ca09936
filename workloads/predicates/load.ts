import {
  Random,
  RANGE_TXN,
  rangeStepsOf,
  type Generator,
  type GeneratorContext,
  type Key,
  type Next,
  type Op,
  type RangeStatement,
} from '../../src/internal.js';
import { drawGroup, isOpening, OPENING, type Transaction } from './group.js';

/** How many groups are opened before their turn, so that the clients need not wait. */
const AHEAD = 2;
/** While no group is open, one operation in this many tries to open one. The others read the last group again. */
const OPEN_EVERY = 16;
const READ_AGAIN: Transaction = [
  ['select', [1, 2, 'index'], null],
  ['select', [1, 2, 'key'], null],
];

export interface RangeLoad {
  /** The number of groups in use at a time. */
  readonly width: number;
  readonly statements: readonly RangeStatement[];
}

interface Group {
  readonly key: Key;
  readonly transactions: readonly Transaction[];
}

interface State {
  readonly serial: number;
  readonly drawn: number;
  /** The groups whose opening has failed, is under way, or has committed. The last have their remaining work. */
  readonly failed: readonly Group[];
  readonly opening: readonly Group[];
  readonly open: readonly Group[];
  readonly lastKey: Key;
}

/** An endless load on one group after another. A group whose opening has an unknown outcome is never used. */
export function rangeLoad(load: RangeLoad): Generator {
  return new RangeGenerator(load, { serial: 0, drawn: 0, failed: [], opening: [], open: [], lastKey: keyOf(0) });
}

function keyOf(number: number): Key {
  return `k${number}`;
}

class RangeGenerator implements Generator {
  /** The generator is polled many times before its operation is due. */
  #answer: { readonly path: number; readonly next: Next } | undefined;

  constructor(
    private readonly load: RangeLoad,
    private readonly state: State,
  ) {}

  next(context: GeneratorContext): Next {
    if (this.#answer?.path !== context.path) this.#answer = { path: context.path, next: this.#next(context) };
    return this.#answer.next;
  }

  #next(context: GeneratorContext): Next {
    const { serial, opening, open, lastKey } = this.state;
    const { width } = this.load;
    const isShort = open.length + opening.length < width + AHEAD;
    if (open.length === 0 ? serial % OPEN_EVERY === 0 : isShort) return this.#openGroup(context);
    const at = serial % Math.min(width, open.length);
    const group = open[at];
    if (group === undefined) return this.#run(lastKey, READ_AGAIN, {});
    const [transaction = READ_AGAIN, ...transactions] = group.transactions;
    const rest = transactions.length === 0 ? open.toSpliced(at, 1) : open.with(at, { ...group, transactions });
    return this.#run(group.key, transaction, { open: rest, lastKey: group.key });
  }

  #openGroup(context: GeneratorContext): Next {
    const { drawn, failed, opening } = this.state;
    const [retried, ...others] = failed;
    const group = retried ?? this.#draw(context, drawn);
    const changes = { drawn: retried === undefined ? drawn + 1 : drawn, failed: others, opening: [...opening, group] };
    return this.#run(group.key, OPENING, changes);
  }

  #draw(context: GeneratorContext, number: number): Group {
    const random = Random.fromSeed(Math.floor(context.draw(number) * 2 ** 32));
    return { key: keyOf(number), transactions: drawGroup(random, number, this.load.statements) };
  }

  #run(key: Key, value: Transaction, changes: Partial<State>): Next {
    const rest = this.#with({ ...changes, serial: this.state.serial + 1 });
    return { kind: 'op', op: { f: RANGE_TXN, key, value }, rest };
  }

  update(_context: GeneratorContext, event: Op): Generator {
    const { failed, opening, open } = this.state;
    const group = opening.find(({ key }) => key === event.key);
    if (event.type === 'invoke' || group === undefined || !isOpening(rangeStepsOf(event) ?? [])) return this;
    return this.#with({
      opening: opening.filter((other) => other !== group),
      open: event.type === 'ok' ? [...open, group] : open,
      failed: event.type === 'fail' ? [...failed, group] : failed,
    });
  }

  #with(changes: Partial<State>): Generator {
    return new RangeGenerator(this.load, { ...this.state, ...changes });
  }
}
