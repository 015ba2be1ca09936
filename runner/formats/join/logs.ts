/** Decides which of the joined files are the parts of one log, and so have the same clients. */
import { FaultlineError } from '../../../src/errors.js';
import type { ProcessId } from '../../../src/history/op.js';
import type { Part, Stint } from './part.js';
import { namedLogs } from './rotation.js';
import { beginsInCall, completes, follows, keepsOrder, lastStintsOf, nearlyFollows, restarts } from './succession.js';
import type { Span } from './times.js';

/** One way to read the files: each list is a log, with its files in their order. */
export type Logs = readonly (readonly Part[])[];

/** The ways in which the files can be read. */
export interface Candidates {
  /** The likeliest first. */
  readonly ways: readonly Logs[];
  /** False if there are too many to list. */
  readonly isComplete: boolean;
  /** Set unless there is only one way. */
  readonly doubt: Doubt | undefined;
}

export interface Doubt {
  /** Names the first file whose log is not known, and the line. */
  readonly message: string;
  /** Whether only the order of each client's operations is in doubt, and their real time is not. */
  readonly concernsOnlySessions: boolean;
}

interface Log {
  readonly spans: Span[];
  readonly lastStints: Map<ProcessId, Stint>;
}

/** Each way costs a check of the whole history. */
const MAX_WAYS = 8;
const MAX_ATTEMPTS = 200;

/** `spans` are in the order in which they begin. Throws a usage error if a completion has no invocation in any file. */
export function logsOf(spans: readonly Span[]): Candidates {
  const byStart = logsInOrder(spans);
  // If operations are logged when they end, a later file may have the earliest start.
  const byEnd = spans.toSorted((a, b) => firstLogged(a) - firstLogged(b));
  if (byEnd.every((span, n) => span === spans[n])) return byStart;
  const other = logsInOrder(byEnd);
  return (other.ways[0] as Logs).length < (byStart.ways[0] as Logs).length ? other : byStart;
}

const firstLogged = ({ part, first, ends }: Span): number =>
  part.operations !== undefined && Number.isFinite(ends[0]) ? ends[0] : first;

function logsInOrder(spans: readonly Span[]): Candidates {
  const groups = namedLogs(spans, ({ part }) => part.name, isSequence);
  const ways: Logs[] = [];
  let doubt: Doubt | undefined;
  let furthest: Attempt | undefined;
  let choices: readonly number[] | undefined = [];
  for (let n = 0; choices !== undefined && n < MAX_ATTEMPTS && ways.length <= MAX_WAYS; n++) {
    const attempt: Attempt = new Attempt(spans, groups, choices);
    if (attempt.stuck === undefined) {
      ways.push(attempt.logs);
      doubt ??= attempt.doubt;
      if (doubt !== undefined && attempt.doubt?.concernsOnlySessions === false)
        doubt = { ...doubt, concernsOnlySessions: false };
    } else if (attempt.placed >= (furthest?.placed ?? 0)) furthest = attempt;
    choices = attempt.nextChoices();
  }
  if (ways.length === 0) throw unpaired(furthest?.stuck as Stint, 'no file that ends before it has that invocation');
  const isComplete = choices === undefined && ways.length <= MAX_WAYS;
  return { ways, isComplete, doubt: isComplete && ways.length === 1 ? undefined : doubt };
}

/** The error for a stint that begins in a call. */
export function unpaired({ part, first, client }: Stint, why: string, hint = UNPAIRED_HINT): Error {
  const message = `${part.positionOf(first)}: process ${client} completes ${part.eventAt(first).f}, but ${why}`;
  return new FaultlineError('history-format', message, { kind: 'usage', hint });
}

const UNPAIRED_HINT =
  'Pass all files of a rotated log. If these are all, and their times are inexact, name them from the oldest to the ' +
  'newest and add --order lines.';

/** Whether files that are named like one log can be one. Threads log late, so their periods may overlap a little. */
function isSequence(group: readonly Span[]): boolean {
  const lastStints = new Map<ProcessId, Stint>();
  return group.every((span, n) => {
    const { part } = span;
    const before = group[n - 1];
    const fits = before === undefined || mayFollow({ spans: [before], lastStints }, span);
    for (const stint of part.stints) lastStints.set(stint.client, stint);
    return fits;
  });
}

function mayFollow({ spans, lastStints }: Log, span: Span): boolean {
  const { part } = span;
  const before = spans.at(-1) as Span;
  const inCall = part.stints.filter(beginsInCall);
  // A call across the cut shows that the files are one log, even if they overlap more.
  const isLate = inCall.length > 0 && before.last <= span.last && before.starts[1] <= span.starts[1];
  if (!nearlyFollows(before, span) && !isLate) return false;
  return keepsOrder(lastStints, part) && inCall.every((stint) => completes(stint, lastStints.get(stint.client)));
}

/** Puts each file into a log. Where several are possible, it follows a list of choices, and then takes the first. */
class Attempt {
  /** The number of files that have found a log, and the stint of the next one whose invocation is missing. */
  placed = 0;
  stuck: Stint | undefined;
  doubt: Doubt | undefined;
  readonly #spans: readonly Span[];
  readonly #groupOf = new Map<Span, readonly Span[]>();
  readonly #given: readonly number[];
  readonly #made: { readonly choice: number; readonly of: number }[] = [];
  #logs: Log[] = [];

  constructor(spans: readonly Span[], groups: readonly (readonly Span[])[], choices: readonly number[]) {
    this.#spans = spans;
    this.#given = choices;
    for (const group of groups) for (const span of group) this.#groupOf.set(span, group);
    for (const span of spans) {
      const options = this.#optionsFor(span);
      if (options.length === 0) {
        this.stuck = span.part.stints.find(beginsInCall);
        return;
      }
      this.#append(span, this.#choose(span, options));
      this.placed++;
    }
  }

  get logs(): Logs {
    return this.#logs.map(({ spans }) => spans.map(({ part }) => part));
  }

  /** The choices of the next attempt, or undefined if this was the last. */
  nextChoices(): readonly number[] | undefined {
    const last = this.#made.findLastIndex(({ choice, of }) => choice + 1 < of);
    if (last < 0) return undefined;
    return this.#made.slice(0, last + 1).map(({ choice }, n) => (n === last ? choice + 1 : choice));
  }

  /** Each option lists the logs that the file goes on with. With none, it begins a log. */
  #optionsFor(span: Span): readonly (readonly Log[])[] {
    const { part } = span;
    const group = this.#groupOf.get(span);
    const before = group?.[group.indexOf(span) - 1];
    if (before !== undefined) return [this.#logs.filter(({ spans }) => spans.at(-1) === before)];

    const isInCall = part.stints.some(beginsInCall);
    const logs = this.#logs.filter((log) => this.#hasEnded(log) && goesOn(log, span)).toSorted(latestFirst);
    if (logs.length === 0) return isInCall ? [] : [[]];
    const areComplementary = part.stints.every(
      ({ client, isClient }) => !isClient || logs.filter(({ lastStints }) => lastStints.has(client)).length <= 1,
    );
    const options = areComplementary ? [logs] : logs.map((log) => [log]);
    return !isInCall && logs.some((log) => this.#isDoubtful(log, span)) ? [...options, []] : options;
  }

  #hasEnded({ spans }: Log): boolean {
    const last = spans.at(-1) as Span;
    return (this.#groupOf.get(last)?.at(-1) ?? last) === last;
  }

  /** Whether the file may as well begin a log, although it could go on with this one. */
  #isDoubtful(log: Log, span: Span): boolean {
    const last = log.spans.at(-1) as Span;
    const isNamedApart = this.#groupOf.has(span) && this.#groupOf.has(last);
    return isNamedApart || !follows(last, span) || this.#hasRival(log, span);
  }

  /** Whether a later file could go on with the log instead of this one, but not after it. */
  #hasRival(log: Log, span: Span): boolean {
    const own: Log = { spans: [span], lastStints: new Map([...log.lastStints, ...lastStintsOf(span.part)]) };
    return this.#spans.slice(this.placed + 1).some((other) => {
      const beginsLog = (this.#groupOf.get(other)?.[0] ?? other) === other;
      return beginsLog && other.first <= span.last && goesOn(log, other) && !mayFollow(own, other);
    });
  }

  #choose(span: Span, options: readonly (readonly Log[])[]): readonly Log[] {
    if (options.length === 1) return options[0] as readonly Log[];
    const choice = this.#given[this.#made.length] ?? 0;
    this.#made.push({ choice, of: options.length });
    const touches = options.flat().some(({ spans }) => (spans.at(-1) as Span).last >= span.first);
    const isSimple = !touches && !span.part.stints.some(beginsInCall);
    this.doubt = {
      message: this.doubt?.message ?? doubtAbout(span.part, options),
      concernsOnlySessions: isSimple && this.doubt?.concernsOnlySessions !== false,
    };
    return options[choice] as readonly Log[];
  }

  #append(span: Span, logs: readonly Log[]): void {
    const log: Log = logs[0] ?? { spans: [], lastStints: new Map() };
    const others = logs.slice(1);
    for (const { spans, lastStints } of others) {
      log.spans.push(...spans);
      for (const [client, stint] of lastStints) if (!log.lastStints.has(client)) log.lastStints.set(client, stint);
    }
    if (others.length > 0) {
      log.spans.sort((a, b) => a.first - b.first);
      this.#logs = this.#logs.filter((other) => !others.includes(other));
    }
    if (logs.length === 0) this.#logs.push(log);
    log.spans.push(span);
    for (const stint of span.part.stints) log.lastStints.set(stint.client, stint);
  }
}

function goesOn(log: Log, span: Span): boolean {
  const { lastStints } = log;
  const { part } = span;
  const sharesClient = part.stints.some(({ client, isClient }) => isClient && lastStints.has(client));
  return sharesClient && mayFollow(log, span) && !restarts(lastStints, part);
}

const latestFirst = (a: Log, b: Log): number => (b.spans.at(-1) as Span).last - (a.spans.at(-1) as Span).last;

function doubtAbout(part: Part, options: readonly (readonly Log[])[]): string {
  const [log] = options[0] as readonly [Log];
  const stint = part.stints.find(({ client, isClient }) => isClient && log.lastStints.has(client)) as Stint;
  const names = options.slice(0, 3).map(([one]) => one?.spans.at(-1)?.part.name);
  const whose = names.map((name) => (name === undefined ? 'another one' : `the client of ${name}`));
  return `${part.positionOf(stint.first)}: process ${stint.client} may be ${whose.join(' or ')}`;
}
