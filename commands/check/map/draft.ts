/** Drafts a module for `--map` from the first records of a history. The draft gives no verdict until it is reviewed. */
import { shorten } from '../../../src/history/call-text.js';
import { ignoredIn, isOpType, nanosecondsOf } from '../../../runner/formats/fields.js';
import {
  accessorOf,
  ANSWER_WORDS,
  ARGUMENT_WORDS,
  isObject,
  opened,
  pathsIn,
  valueAt,
  wordsOf,
  type Path,
} from './paths.js';
import { errorCode, isInvocation, isSuccess, statusesIn, typesTable } from './statuses.js';

const MARK = 'export const draft = true; // Delete this line once you have checked each guess below.';
const MAX_NAMES = 12;
const MAX_NAME_LENGTH = 80;
const TIME_WORDS = /\b(time|timestamp|ts|t|at)\b/;
/** In `data.value`, the last word says more than the first. */
const ENDS_WITH_ARGUMENT = new RegExp(`${ARGUMENT_WORDS.source}$`);
/** The names that are guessed for operations that the model lacks, in order of preference. */
const READ_NAMES = { theirs: /^(r|0)$|get|read|load|fetch/i, ours: ['read', 'get'] };
const WRITE_NAMES = { theirs: /^(w|1)$|put|write|set|store/i, ours: ['write', 'put'] };

/** What is known besides the records. */
export interface DraftHints {
  /** The operations of the model. */
  readonly operations?: readonly string[] | undefined;
  /** Fields that are known to hold the answers or the arguments. */
  readonly result?: Path | undefined;
  readonly value?: Path | undefined;
}

/** The fields of the function's result, and the field of the records that tells how an operation ended. */
interface Parts {
  readonly lines: readonly string[];
  readonly ending?: Path | undefined;
}

/** Returns the lines of the module. It guesses from the first `records`, but lists the statuses of `all`. */
export async function draftOf(
  records: readonly unknown[],
  all: AsyncIterable<unknown>,
  hints: DraftHints,
): Promise<readonly string[]> {
  const [first] = records;
  if (!isObject(first)) return [MARK, ...unnamedDraft(typeof first === 'string')];
  const fields = new Guesses(records);
  const { code } = fields;
  const phase = fields.take(/./, (values) => values.some(isInvocation) && values.every(isWord));
  const f = fields.take(/\b(f|op|operation|kind|action|method|verb|cmd|command|fn|func|type|name)$/, areNames);
  const names = fields.distinct(f).map((name) => `${literal(name)}: ${JSON.stringify(nameFor(name, hints))}`);
  const isPlain = records.every(isPlainEvent) && !hints.result && !hints.value;
  const { lines, ending }: Parts = isPlain ? { lines: ['...record,'] } : partsOf(fields, phase, hints);
  if (lines.length === 0) return [MARK, ...emptyFrame(fields.all, hints)];
  const statuses = ending && [...new Set([...fields.distinct(ending), ...(await statusesIn(all, ending))])];
  const unused = shorten(fields.unused(hints).join(', '), 200);
  return [
    MARK,
    ...operationsComment(hints),
    `const names = { ${names.join(', ')} };`,
    ...(statuses === undefined ? [] : typesTable(statuses.filter((status) => !isInvocation(status)))),
    'export default (record) => ({',
    ...lines.map((line) => `  ${line}`),
    f === undefined ? '  f: undefined, // the name of the operation' : `  f: names[${code(f)}] ?? ${code(f)},`,
    '});',
    ...(isPlain || unused === '' ? [] : [`// Unused fields, which may matter: ${unused}`]),
  ];
}

/** Whether a record is an event with faultline's own fields. */
export function isPlainEvent(record: unknown): boolean {
  return isObject(record) && isOpType(record.type) && ignoredIn(record) === undefined;
}

function unnamedDraft(isLine: boolean): readonly string[] {
  return [
    'export default (record) => {',
    '  // Put these names in the order of your fields.',
    `  const [start, end, process, f, key, value] = ${isLine ? String.raw`record.trim().split(/[\s,]+/)` : 'record'};`,
    '  if (!(Number(start) <= Number(end))) return; // This skips the record.',
    '  return { start, end, process, f, key, value };',
    '};',
  ];
}

function operationsComment({ operations }: DraftHints): readonly string[] {
  return operations === undefined ? [] : [`// The model has the operations ${operations.join(', ')}.`];
}

/** For records that are neither whole operations nor events of a known kind. */
function emptyFrame(paths: readonly Path[], hints: DraftHints): readonly string[] {
  return [
    ...operationsComment(hints),
    `// The records have the fields ${shorten(paths.map((path) => path.join('.')).join(', '), 200)}.`,
    'export default (record) => {',
    "  // For a call, return { type: 'invoke', process, f, key, value }, with the argument as the value.",
    "  // For a response, return { type: 'ok', process, value }, with the answer, or the type 'fail' or 'info'.",
    '  // For a whole operation, return { process, f, key, value, result, start, end }.',
    '};',
  ];
}

/** Has no lines if the records say neither which are calls, nor when an operation has ended. */
function partsOf(fields: Guesses, phase: Path | undefined, hints: DraftHints): Parts {
  const { code } = fields;
  const times = phase === undefined ? timeParts(fields) : { lines: [], hasEnd: false };
  const client = fields.take(/\b(process|proc|client|thread|worker|session|actor|who|[cpt]id)( id)?$/);
  const process = phase === undefined ? client : (fields.take(/^((op|req|request|call) )?id$/) ?? client);
  const key = fields.take(/\b(key|k|register|object|path|url)$/) ?? fields.take(/\bname$/);
  const error = fields.take(/\b(err|error|exception)$/);
  const outcome = fields.take(/\b(status|outcome|ok|success|state|code|result|type)$/, (all) => all.some(isSuccess));
  const answer = hints.result ?? fields.take(ANSWER_WORDS);
  const value = hints.value ?? fields.take(ENDS_WITH_ARGUMENT) ?? fields.take(ARGUMENT_WORDS);
  const result = answer ?? (phase && fields.takeOfResponses(phase, value)) ?? value;
  const ending = outcome ?? phase;
  const type = ending && `types[${code(ending)}] ?? 'info'`;
  const message = error && code(error);
  const reason = ending === undefined ? message : errorCode(code(ending), message);
  const shared = [`process: ${code(process)}, // the client`, ...(key === undefined ? [] : [`key: ${code(key)},`])];
  if (phase === undefined) {
    if (!times.hasEnd && !fields.hasUnusedTime()) return { lines: [] };
    const values = [`value: ${code(value)}, // the argument`, `result: ${code(result)} ?? null, // the answer`];
    const outcomes = [...(type ? [`type: ${type},`] : []), ...(reason ? [`error: ${reason},`] : [])];
    return { lines: [...shared, ...values, ...times.lines, ...outcomes], ending };
  }
  const isInvoke = `${code(phase)} === ${JSON.stringify(fields.distinct(phase).find(isInvocation))}`;
  const time = fields.take(TIME_WORDS, areTimes);
  const lines = [
    ...shared,
    ...(time === undefined ? [] : [`time: ${code(time)},`]),
    `value: ${isInvoke} ? ${code(value)} : ${code(result)}, // the argument, or the answer`,
    `type: ${isInvoke} ? 'invoke' : ${type},`,
    `error: ${isInvoke} ? undefined : ${reason},`,
  ];
  return { lines, ending };
}

function timeParts(fields: Guesses): { readonly lines: readonly string[]; readonly hasEnd: boolean } {
  const { code } = fields;
  const duration = fields.take(/\b(dur(ation)?|latency|elapsed|took)\b/, areTimes);
  const end = fields.take(
    /\b(end|ret|finish|complet|done|recv|receiv|resp|stop|after|t1)(?!ries|.*(val|status|code|body))/,
    areTimes,
  );
  const start =
    fields.take(/\b(start|call|beg[ia]n|inv|sent|send|before|t0)/, areTimes) ?? fields.take(TIME_WORDS, areTimes);
  const hasEnd = (end ?? duration) !== undefined;
  if (end !== undefined || duration === undefined || start === undefined) {
    const lines = [`start: ${code(start)}, // when it was called`, `end: ${code(end)}, // when it returned, if it did`];
    return { lines, hasEnd };
  }
  const [first] = fields.distinct(start);
  const convert = Number(first) > Number.MAX_SAFE_INTEGER ? 'BigInt' : 'Number';
  const time = `${Number.isNaN(Number(first)) ? 'Date.parse' : convert}(${code(start)})`;
  const lines = [`start: ${time},`, `end: ${time} + ${convert}(${code(duration)}), // Both need the same unit.`];
  return { lines, hasEnd };
}

function nameFor(name: string, { operations = [] }: DraftHints): string {
  const alike = [READ_NAMES, WRITE_NAMES].find(({ theirs }) => theirs.test(name))?.ours ?? [];
  return [name, name.toLowerCase(), ...alike].find((candidate) => operations.includes(candidate)) ?? name;
}

const literal = (name: string): string => (/^[a-z]\w*$/i.test(name) ? name : JSON.stringify(name));
const isWord = (text: string): boolean => /^[a-z_-]+$/i.test(text);
const isName = (text: string): boolean => text.length <= MAX_NAME_LENGTH && !isSuccess(text);
const areNames = (texts: readonly string[]): boolean => texts.length < MAX_NAMES && texts.every(isName);
const areTimes = (texts: readonly string[]): boolean =>
  texts.every((text) => !Number.isNaN(nanosecondsOf(text) ?? Number(text)));

/** The fields of some records, each of which is given to one purpose. */
class Guesses {
  readonly all: readonly Path[];
  readonly #records: readonly unknown[];
  readonly #free: Set<Path>;

  constructor(records: readonly unknown[]) {
    this.#records = records;
    this.all = pathsIn(records).filter((path) => !records.some((record) => opened(valueAt(record, path))));
    this.#free = new Set(this.all);
  }

  /** Takes the first field whose name and values fit. */
  take(name: RegExp, fit: (values: readonly string[]) => boolean = () => true): Path | undefined {
    const path = [...this.#free].find((free) => name.test(wordsOf(free)) && fit(this.distinct(free)));
    if (path !== undefined) this.#free.delete(path);
    return path;
  }

  /** Takes the first field that only responses have, unless they have the field of the `argument` too. */
  takeOfResponses(phase: Path, argument: Path | undefined): Path | undefined {
    const isIn = (areCalls: boolean, path: Path): boolean =>
      this.#records.some(
        (record) => isInvocation(String(valueAt(record, phase))) === areCalls && valueAt(record, path) !== undefined,
      );
    if (argument !== undefined && isIn(false, argument)) return undefined;
    const path = [...this.#free].find((free) => !isIn(true, free));
    if (path !== undefined) this.#free.delete(path);
    return path;
  }

  /** Whether every record has a number or a date in a field that has not been taken. */
  hasUnusedTime(): boolean {
    const isAlwaysThere = (path: Path): boolean => this.#records.every((record) => valueAt(record, path) !== undefined);
    return [...this.#free].some((path) => isAlwaysThere(path) && areTimes(this.distinct(path)));
  }

  unused({ result, value }: DraftHints): readonly string[] {
    const hinted = [result?.join('.'), value?.join('.')];
    return [...this.#free].map((path) => path.join('.')).filter((name) => !hinted.includes(name));
  }

  /** JavaScript that gets a field. */
  readonly code = (path: Path | undefined): string =>
    path === undefined ? 'undefined' : accessorOf(path, this.#records);

  /** The first few different values of a field, as text. */
  distinct(path: Path | undefined): readonly string[] {
    if (path === undefined) return [];
    const values = this.#records.map((record) => valueAt(record, path) ?? '');
    const texts = values.map((value) => (typeof value === 'object' ? 'list' : `${value as string}`));
    return [...new Set(texts)].filter((text) => text !== '').slice(0, MAX_NAMES);
  }
}
