import { isUsageError } from '../../src/errors.js';
import type { IsOperation } from '../../src/history/table/index.js';
import { flag, text, usageError, type OptionSpec } from '../../src/options/option-spec.js';
import type { CheckResult } from '../../src/plugin/checker.js';
import { ifLate } from '../../src/time/deadline.js';
import { ORDERS, type Order, type OrderWatch } from '../../runner/formats/event-order.js';
import {
  FORMATS,
  FORMAT_NAMES,
  MAPPED_FORMATS,
  sessionsOf,
  type HistoryFormat,
  type RecordFormat,
} from '../../runner/formats/formats.js';
import { openHistory, type OpenedHistory, type OpenOptions } from '../../runner/formats/import/open-history.js';
import { models, type ModelRow } from '../../runner/registry/models.js';
import type { ReadResult } from '../../runner/formats/read-history.js';
import type { ReadTimer } from '../../runner/formats/read-timer.js';
import { notice, showProgress, type CliContext } from '../../runner/shared/context.js';
import { defined } from '../../runner/shared/defined.js';
import { lookUp } from '../../runner/shared/suggest.js';
import { plural, printable, showCount } from '../../runner/shared/text.js';
import type { HistoryFile } from './history-path.js';
import type { Glimpse } from './map/glimpse.js';
import type { Mapping } from './map/outcome.js';

/** The `--format` option of `check` and `convert`. */
export const formatOption: OptionSpec<string> = {
  flag: '--format <name>',
  help: `input format: ${FORMAT_NAMES.join(', ')}; with --map also ${MAPPED_FORMATS.join(', ')}`,
  defaultText: 'detected from the first bytes',
  parse: text,
};

export const mapOption: OptionSpec<string> = {
  flag: '--map <file>',
  help: 'a JavaScript or TypeScript module whose function turns each record into operations, or skips it',
  parse: text,
};

export const keyedOption: OptionSpec<boolean> = {
  flag: '--keyed',
  help: 'read values as [key value] tuples, as written by jepsen.independent',
  parse: flag,
};

export const orderOption: OptionSpec<string> = {
  flag: '--order <by>',
  help: `what to order the events by if their line order, indices and times disagree: ${ORDERS.join(', ')}`,
  parse: text,
};

const OPERATIONS: ReadonlySet<string> = new Set(
  Object.values(models)
    .flatMap(({ operations }) => Object.keys(operations))
    .concat('delete', 'del'),
);

/** Whether any model has an operation with this name. Used to distinguish named clients from nemeses. */
export function isOperation(f: string): boolean {
  return OPERATIONS.has(f);
}

/** Recognizes the operations of this model, which may be a plug-in's, and of all built-in ones. */
export function knownOperations({ operations }: ModelRow): IsOperation {
  return (f) => Object.hasOwn(operations, f) || isOperation(f);
}

/** The values of `--format`, `--map`, `--keyed` and `--order`. */
export interface FormatFlags extends Pick<OrderWatch, 'onDoubt' | 'period' | 'ties'> {
  readonly format?: string | undefined;
  readonly map?: string | Mapping['module'] | undefined;
  readonly keyed?: boolean | undefined;
  readonly order?: string | undefined;
  /** Stands for standard input, which can be read only once. */
  readonly stdin?: AsyncIterable<Uint8Array> | undefined;
  readonly timer?: ReadTimer | undefined;
  readonly glimpse?: Glimpse | undefined;
}

/** Validates the names of the format and the order. Throws a usage error if one is unknown. */
export function formatOf({ format, map, keyed, order }: FormatFlags): Pick<OpenOptions, 'format' | 'keyed' | 'order'> {
  const needsMap = MAPPED_FORMATS.some((name) => name === format);
  if (needsMap && map === undefined)
    throw usageError(`--format ${format} needs --map`, 'Leave out --format to get a draft of the module.');
  if (format !== undefined && !needsMap) lookUp('format', format, FORMATS);
  if (order !== undefined) lookUp('order', order, Object.fromEntries(ORDERS.map((name) => [name, name])));
  return defined({ format: format as HistoryFormat | undefined, keyed, order: order as Order | undefined });
}

/** What messages call a history that the command line names. */
export function inputName(source: string): string {
  return source === '-' ? 'standard input' : source;
}

/** The bytes that the command line names, and how to open them and show the progress of reading. */
export function inputOf(source: string, flags: FormatFlags, context: CliContext, isClientCall = isOperation) {
  const name = inputName(source);
  const input = source === '-' ? (flags.stdin ?? (context.stdin as AsyncIterable<Uint8Array>)) : source;
  const options: OpenOptions = {
    name,
    isOperation: isClientCall,
    onDoubt: flags.onDoubt,
    period: flags.period,
    ties: flags.ties,
    timer: flags.timer,
    onChunk: (chunk) => flags.glimpse?.keep(chunk),
    ...formatOf(flags),
    ...defined({ onProgress: readProgress(name, context) }),
  };
  return { input, options };
}

/** A history that is being read, perhaps through a map. */
export type OpenedInput = OpenedHistory & { readonly mapping?: Mapping };

/** Opens a path or a stream, through a map if there is one. A map that is given by its path is loaded anew. */
export async function openThrough(
  map: string | Mapping['module'] | undefined,
  input: string | AsyncIterable<Uint8Array>,
  options: OpenOptions,
): Promise<OpenedInput> {
  if (map === undefined) return openHistory(input, options);
  const { loadMap } = await import('./map/load.js');
  const { openMapped } = await import('../../runner/formats/map/open-mapped.js');
  const module = typeof map === 'string' ? await loadMap(map) : map;
  const { mapper, ...history } = await openMapped(input, module, options);
  return { ...history, mapping: { module, mapper } };
}

/** Opens a history file, or standard input for `-`. */
export function openInput(source: string, flags: FormatFlags, context: CliContext): Promise<OpenedInput> {
  const { input, options } = inputOf(source, flags, context);
  return openThrough(flags.map, input, options);
}

/** Adds the draft of a map to a refusal that one would help with. `operations` are those of the model. */
export async function withMapOffer(
  error: unknown,
  source: string,
  { map, glimpse, timer }: FormatFlags,
  operations?: readonly string[],
): Promise<unknown> {
  if (map !== undefined || glimpse === undefined || !isUsageError(error)) return error;
  const { withDraft } = await import('./map/refusal.js');
  return (await withDraft(error, glimpse, { name: inputName(source), timer }, operations).catch(ifLate)) ?? error;
}

/** Rejects a format without real time, because the order of its events would be taken for one. */
export function assertTimed(format: RecordFormat, source: string): void {
  if (sessionsOf(format) === undefined) return;
  throw usageError(
    `${inputName(source)}: the format ${format} records transactions over registers, but not when they ran`,
    'It can only be checked as it is, with `faultline check FILE --model multi-register`.',
  );
}

/** Warns that the last line of a history is incomplete and will not be checked. */
export function warnOfTornLine(torn: ReadResult['torn'], context: CliContext, prefix = ''): void {
  if (torn === undefined) return;
  const problem = torn.isKept
    ? 'has no line end, so its value may be cut off'
    : 'was cut off; checking the lines before it';
  notice(context, `faultline: ${prefix}line ${torn.line} ${problem}`);
}

/** The result for a history that could not be read in time. */
export function unreadResult({ bytes, total, deadline }: ReadTimer): CheckResult {
  const progress = progressText(bytes, total);
  const message = `after ${deadline.limitMs / 1000} s (--time-limit), ${progress}`;
  const brief = 'The time ran out while the history was being read, so nothing was checked.';
  const advice = 'Run faultline check with a higher --time-limit.';
  return {
    valid: 'unknown',
    summary: `undecided: ${message}`,
    anomalies: [],
    reason: { kind: 'time-limit', brief, message, advice },
  };
}

function progressText(bytes: number, total: number | undefined): string {
  if (total === undefined) return `${sizeText(bytes)} had been read, and the input had not ended`;
  if (bytes === total) return `all ${sizeText(total)} had been read, but not yet turned into operations`;
  return `${Math.floor((100 * bytes) / total)} % of ${sizeText(total)} had been read`;
}

function sizeText(bytes: number): string {
  return bytes < MEBIBYTE ? plural(bytes, 'byte') : `${showCount(Math.floor(bytes / MEBIBYTE))} MiB`;
}

/** Adds `--keyed` for a run that used jepsen.independent. */
export function flagsFor<T extends FormatFlags>(file: HistoryFile, flags: T, context: CliContext): T {
  if (file.isKeyed !== true || flags.keyed === true) return flags;
  notice(context, `faultline: reading ${printable(file.path)} with --keyed, as Jepsen checked it key by key`);
  return { ...flags, keyed: true };
}

/** Minimum input size for showing progress, in bytes. */
const PROGRESS_FROM = 2 ** 25;
const MEBIBYTE = 2 ** 20;

/** Returns a callback that shows the progress of reading a large file, or undefined if there is no terminal. */
function readProgress(
  name: string,
  context: CliContext,
): ((bytes: number, total: number | undefined) => void) | undefined {
  if (!context.terminal) return undefined;
  let shown = '';
  return (bytes, total) => {
    if (Math.max(bytes, total ?? 0) < PROGRESS_FROM) return;
    const line = progressLine(name, bytes, total);
    if (line === shown) return;
    shown = line;
    showProgress(context, line);
  };
}

/** At the end of the file the line is empty, which clears it. */
function progressLine(name: string, bytes: number, total: number | undefined): string {
  if (total === undefined) return `${name}: ${Math.floor(bytes / MEBIBYTE)} MiB read`;
  if (bytes === total) return '';
  return `${name}: ${Math.floor((100 * bytes) / total)} % of ${Math.round(total / MEBIBYTE)} MiB read`;
}
