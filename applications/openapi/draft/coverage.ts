/** Counts the writing operations that the tests send, and says why the others are left out. */
import { capitalized, clip, orList, plural, printable, showCount, wrap } from '../../../runner/index.js';
import { groupBy } from '../../../src/history/group-by.js';
import type { Operation } from '../document/types.js';
import type { Drafting } from './drafting.js';
import { everythingIn, type Test, valuesOf } from './plan/plan.js';
import { NO_ANSWER } from './plan/server.js';
import { type Reason, REASONS, Setback } from './plan/setback.js';
import { comment, WIDTH } from './print/code.js';
import { type Hide, remarkOn } from './remarks.js';
import { hasMethod, isSearch, type Route } from './routes.js';

const MAX_LINES_OF_A_REASON = 25;
const MAX_WORDS = 50;
const MAX_FIELD_LENGTH = 40;
const WITHHELD = 'These fields got no small number, example, code or guessed id, because it could name existing data';

export interface LeftOut {
  readonly operation: Operation;
  readonly setback: Setback;
}

export class Coverage {
  readonly total: number;
  readonly leftOut: readonly LeftOut[];
  readonly #searches: number;
  /** The fields for which an operation or an action is missing, because their values were withheld. */
  readonly #doubts: readonly string[];

  constructor(
    routes: readonly Route[],
    private readonly tests: readonly Test[],
    { setbacks, unsetFields }: Pick<Drafting, 'setbacks' | 'unsetFields'>,
    private readonly hide: Hide,
  ) {
    const values = tests.flatMap((test) => everythingIn(valuesOf(test)));
    const sent = new Set(values.flatMap((value) => (value.kind === 'request' ? [value.operation] : [])));
    const writes = routes.filter((route) => !hasMethod(route, 'GET') && !isSearch(route));
    this.#searches = routes.filter(isSearch).length;
    this.total = writes.length;
    this.leftOut = writes
      .filter(({ operation }) => !sent.has(operation))
      .map(({ operation }) => ({ operation, setback: setbacks.get(operation) ?? new Setback('foreign') }));
    this.#doubts = [...new Set([...this.leftOut.flatMap(({ setback }) => setback.doubts), ...unsetFields])].sort();
  }

  get summary(): readonly string[] {
    const actions = this.tests.flatMap((test) => test.actions).length;
    const tests = `${plural(this.tests.length, 'test')} with ${plural(actions, 'action')}`;
    const covered = `${showCount(this.total - this.leftOut.length)} of ${plural(this.total, 'writing operation')}`;
    const rest = this.leftOut.length === 0 ? '' : ' Left out:';
    return [`The draft has ${tests}, and covers ${covered}.${rest}`, ...this.counts, ...this.advice];
  }

  /** How to get what is left out for the safety of existing data. */
  get advice(): readonly string[] {
    if (this.#doubts.length === 0) return [];
    const text = `${WITHHELD}: ${this.#namesOf(this.#doubts)}.`;
    return [
      ...wrap(text, WIDTH - '// '.length),
      'Draft on a private copy with --compose, or list those in which it can do no harm: --any-value FIELD,FIELD',
    ];
  }

  #namesOf(fields: readonly string[]): string {
    const names = fields.slice(0, MAX_WORDS).map((name) => clip(printable(this.hide(name)), MAX_FIELD_LENGTH));
    return [...names, ...(fields.length > names.length ? ['and more'] : [])].join(', ');
  }

  /** A line for each reason. */
  get counts(): readonly string[] {
    return this.#byReason().map(([reason, { length }]) => `${showCount(length).padStart(5)}  ${REASONS[reason]}`);
  }

  /** The comment at the end of the file. */
  get comment(): readonly string[] {
    const parts = [this.#leftOutComment(), this.advice.flatMap((line) => comment(line)), this.#searchesComment()];
    return parts.filter((lines) => lines.length > 0).flatMap((lines, i) => (i === 0 ? lines : ['//', ...lines]));
  }

  #searchesComment(): readonly string[] {
    if (this.#searches === 0) return [];
    const text = `Not counted: ${plural(this.#searches, 'POST')} whose path ends in a word such as search or count.`;
    return comment(text);
  }

  #leftOutComment(): readonly string[] {
    if (this.leftOut.length === 0) return [];
    const sections = this.#byReason().flatMap(([reason, group]) => [
      '//',
      ...comment(`${capitalized(REASONS[reason])} (${showCount(group.length)})`),
      ...(reason === 'risky' ? this.#wordsOf(group) : this.#linesOf(group)),
    ]);
    return [
      `// Left out: ${showCount(this.leftOut.length)} of ${plural(this.total, 'writing operation')}.`,
      ...sections,
    ];
  }

  /** An operation and its remark, such as `POST /labels → 422 name is missing`. */
  lineOf({ operation, setback }: LeftOut): string {
    const { response, detail, doubts } = setback;
    const route = clip(printable(this.hide(`${operation.method} ${operation.path}`)), WIDTH - 10);
    const request = doubts.length === 0 ? route : `${route} (${this.#namesOf(doubts)})`;
    if (response === undefined) return detail === '' ? request : `${request}: ${remarkOn(detail, this.hide)}`;
    const status = response.status === NO_ANSWER ? 'no answer:' : response.status;
    return `${request} → ${status} ${remarkOn(response.body, this.hide)}`.trimEnd();
  }

  #byReason(): readonly (readonly [Reason, readonly LeftOut[]])[] {
    const order = Object.keys(REASONS);
    const groups = [...groupBy(this.leftOut, ({ setback }) => setback.reason)];
    return groups.sort(([a], [b]) => order.indexOf(a) - order.indexOf(b));
  }

  #wordsOf(group: readonly LeftOut[]): readonly string[] {
    const words = new Set(group.map(({ setback }) => remarkOn(setback.detail, this.hide)));
    const some = [...words].sort().slice(0, MAX_WORDS);
    return comment(`Those with ${orList(some)} in a path, a tag or a required field`, '  ');
  }

  #linesOf(group: readonly LeftOut[]): readonly string[] {
    const lines = group.slice(0, MAX_LINES_OF_A_REASON).map((each) => this.lineOf(each));
    const more = group.length > lines.length ? [`and ${showCount(group.length - lines.length)} more`] : [];
    return [...lines, ...more].flatMap((line) => comment(line, '  ', '  '));
  }
}
