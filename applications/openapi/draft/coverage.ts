/** Counts the writing operations that the tests send, and says why the others are left out. */
import { capitalized, clip, plural, printable, showCount } from '../../../runner/index.js';
import { groupBy } from '../../../src/history/group-by.js';
import type { Operation } from '../document/types.js';
import { everythingIn, type Test, valuesOf } from './plan/plan.js';
import { NO_ANSWER } from './plan/server.js';
import { type Reason, REASONS, Setback } from './plan/setback.js';
import { comment, WIDTH } from './print/code.js';
import { type Hide, remarkOn } from './remarks.js';
import { hasMethod, isSearch, type Route } from './routes.js';

const MAX_LINES_OF_A_REASON = 25;

export interface LeftOut {
  readonly operation: Operation;
  readonly setback: Setback;
}

export class Coverage {
  readonly total: number;
  readonly leftOut: readonly LeftOut[];
  readonly #searches: number;

  constructor(
    routes: readonly Route[],
    private readonly tests: readonly Test[],
    setbacks: ReadonlyMap<Operation, Setback>,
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
  }

  get summary(): readonly string[] {
    const actions = this.tests.flatMap((test) => test.actions).length;
    const tests = `${plural(this.tests.length, 'test')} with ${plural(actions, 'action')}`;
    const covered = `${showCount(this.total - this.leftOut.length)} of ${plural(this.total, 'writing operation')}`;
    const rest = this.leftOut.length === 0 ? '' : ' Left out:';
    return [`The draft has ${tests}, and covers ${covered}.${rest}`, ...this.counts];
  }

  /** A line for each reason. */
  get counts(): readonly string[] {
    return this.#byReason().map(([reason, { length }]) => `${showCount(length).padStart(5)}  ${REASONS[reason]}`);
  }

  /** The comment at the end of the file. */
  get comment(): readonly string[] {
    const parts = [this.#leftOutComment(), this.#searchesComment()];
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
      ...this.#linesOf(group),
    ]);
    return [
      `// Left out: ${showCount(this.leftOut.length)} of ${plural(this.total, 'writing operation')}.`,
      ...sections,
    ];
  }

  /** An operation and its remark, such as `POST /labels → 422 name is missing`. */
  lineOf({ operation, setback }: LeftOut): string {
    const { response, detail } = setback;
    const request = clip(printable(this.hide(`${operation.method} ${operation.path}`)), WIDTH - 10);
    if (response === undefined) return detail === '' ? request : `${request}: ${remarkOn(detail, this.hide)}`;
    const status = response.status === NO_ANSWER ? 'no answer:' : response.status;
    return `${request} → ${status} ${remarkOn(response.body, this.hide)}`.trimEnd();
  }

  #byReason(): readonly (readonly [Reason, readonly LeftOut[]])[] {
    const order = Object.keys(REASONS);
    const groups = [...groupBy(this.leftOut, ({ setback }) => setback.reason)];
    return groups.sort(([a], [b]) => order.indexOf(a) - order.indexOf(b));
  }

  #linesOf(group: readonly LeftOut[]): readonly string[] {
    const lines = group.slice(0, MAX_LINES_OF_A_REASON).map((each) => this.lineOf(each));
    const more = group.length > lines.length ? [`and ${showCount(group.length - lines.length)} more`] : [];
    return [...lines, ...more].flatMap((line) => comment(line, '  ', '  '));
  }
}
