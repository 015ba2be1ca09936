import { closeSync, existsSync, openSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import type { Command } from 'commander';
import { parseFlags } from '../../runner/shared/load-options.js';
import { placeOfSet } from '../../src/history/unordered.js';
import { flag, text, usageError, type OptionSpec, type OptionValues } from '../../src/options/option-spec.js';
import { EXIT, messageOf } from '../../src/errors.js';
import { FORMATS } from '../../runner/formats/formats.js';
import { shorten } from '../../src/history/call-text.js';
import type { Op } from '../../src/history/op.js';
import { mayBeClient, type ReadOp } from '../../src/history/table/index.js';
import { Ties } from '../../src/history/ties.js';
import { notice, type CliContext } from '../../runner/shared/context.js';
import { andList, plural, printable, showCount } from '../../runner/shared/text.js';
import {
  assertTimed,
  flagsFor,
  formatOption,
  inputName,
  keyedOption,
  mapOption,
  openInput,
  orderOption,
  warnOfTornLine,
  withMapOffer,
  type OpenedInput,
} from '../check/history-input.js';
import { historiesAt, OWN_HISTORY, type HistoryFile } from '../check/history-path.js';
import { Glimpse } from '../check/map/glimpse.js';
import { ALL_SKIPPED_HINT, mappingWarnings } from '../check/map/outcome.js';
import { commandWith } from './options.js';
import { lookUp } from '../../runner/shared/suggest.js';

const WRITERS = Object.fromEntries(
  Object.entries(FORMATS).flatMap(([name, { writer }]) => (writer === undefined ? [] : [[name, writer] as const])),
);

/** At most this many fields are named in the warning. */
const MAX_DROPPED = 10;

const OPTIONS = {
  to: {
    flag: '--to <format>',
    help: `output format: ${Object.keys(WRITERS).join(', ')}`,
    defaultText: 'edn if --out ends in .edn, otherwise ndjson',
    parse: text,
  } satisfies OptionSpec<string>,
  out: {
    flag: '--out <file>',
    help: 'output file',
    defaultText: 'standard output',
    parse: text,
  } satisfies OptionSpec<string>,
  force: { flag: '--force', help: 'overwrite the output file if it exists', parse: flag } satisfies OptionSpec<boolean>,
  format: formatOption,
  map: mapOption,
  keyed: keyedOption,
  order: orderOption,
  lossy: {
    flag: '--lossy',
    help: 'convert even if equal times then no longer keep the order of each client, which may hide a violation',
    parse: flag,
  } satisfies OptionSpec<boolean>,
} as const;

/** `faultline convert`: streams a history from any supported format into another. */
export function convertCommand(context: CliContext, done: (code: number) => void): Command {
  return commandWith('convert', OPTIONS)
    .argument('<file>', 'a history file, the folder of a run, or - for standard input')
    .action(async (source: string, flags: Record<string, unknown>) => {
      await convert(source, parseFlags(OPTIONS, flags), context);
      done(EXIT.valid);
    });
}

async function convert(source: string, options: OptionValues<typeof OPTIONS>, context: CliContext): Promise<void> {
  const { to, out, force, format, map, keyed, order, lossy } = options;
  const defaultFormat = out?.endsWith('.edn') === true ? 'edn' : 'ndjson';
  const loadWriter = lookUp('output format', to ?? defaultFormat, WRITERS);
  const write = await loadWriter();
  if (out !== undefined && existsSync(out) && force !== true)
    throw usageError(`${out} already exists`, 'Choose another name, or add --force to overwrite it.');
  const file = onlyHistoryAt(source, format);
  const ties = new Ties();
  const flags = flagsFor(file, { format, map, keyed, order, ties, glimpse: new Glimpse(file.path) }, context);
  const refuse = async (error: unknown): Promise<never> => {
    throw await withMapOffer(error, file.path, flags);
  };
  const history = await openInput(file.path, flags, context).catch(refuse);
  assertTimed(history.format, source);

  const dropped = new Set<string>();
  let hasSets = false;
  const lineOf = (op: ReadOp): string => {
    // A reader orders all equal times before it gives the first event.
    if (ties.loosened > 0 && lossy !== true) throw lostOrder(file.path, ties.loosened);
    hasSets ||= mayBeClient(op.process) && placeOfSet(op.value) !== undefined;
    noteDroppedFields(op, dropped);
    return write(op);
  };
  const batches = batchesOf(history, context);
  const writing = out === undefined ? toStream(batches, lineOf, context) : toFile(batches, lineOf, out, context);
  const events = await writing.catch(refuse);

  // The history of a run names the version of its format, which is no field of an event.
  if (basename(file.path) === OWN_HISTORY) dropped.delete('format');
  if (dropped.size > 0) notice(context, `faultline: fields that were dropped: ${andList([...dropped])}`);
  if (hasSets) notice(context, 'faultline: sets became sorted lists, whose order no client saw');
  const torn = history.torn();
  if (torn?.isKept) warnOfTornLine(torn, context);
  else if (torn !== undefined) notice(context, `faultline: line ${torn.line} was cut off and has been skipped`);
  if (out !== undefined) notice(context, `${out}: ${showCount(events)} events (from ${history.format})`);
}

/** The events of a history. After the last, it says what a map has left out, and throws if that was everything. */
async function* batchesOf({ batches, mapping }: OpenedInput, context: CliContext): AsyncGenerator<readonly Op[]> {
  // Invocations that were made up would pass for a record of real time.
  for await (const batch of batches) yield batch.filter((op: ReadOp) => op.isAssumed !== true);
  if (mapping === undefined) return;
  const { module, mapper } = mapping;
  if (mapper.origins.isAllSkipped) throw usageError(`${module.name} skipped every record`, ALL_SKIPPED_HINT);
  for (const warning of mappingWarnings(mapping)) notice(context, `faultline: ${warning}`);
  if (module.isDraft)
    notice(context, `faultline: ${printable(module.name)} is a draft, so compare these events with the records`);
}

function lostOrder(path: string, count: number): Error {
  return usageError(
    `${inputName(path)}: several clients end an operation and begin their next at the same time, so a list of ` +
      `events would lose the order of ${plural(count, 'operation')}, and could hide a violation`,
    'Check this file as it is, or record it with a finer clock. To convert it anyway, add --lossy.',
  );
}

function onlyHistoryAt(source: string, format: string | undefined): HistoryFile {
  const [file, another] = historiesAt(source, format);
  if (another === undefined) return file;
  throw usageError(`${source} holds several histories`, `Pass one, such as "${file.path}".`);
}

/** Collects the names of a client's fields that the output will lack. */
function noteDroppedFields({ ignored, process }: ReadOp, dropped: Set<string>): void {
  if (ignored === undefined || !mayBeClient(process)) return;
  for (const name of ignored) if (dropped.size < MAX_DROPPED) dropped.add(printable(shorten(name, 40)));
}

async function toStream(
  batches: AsyncIterable<readonly Op[]>,
  write: (op: Op) => string,
  context: CliContext,
): Promise<number> {
  let events = 0;
  for await (const batch of batches) {
    if (batch.length > 0) context.out(`${batch.map(write).join('\n')}\n`);
    events += batch.length;
    await context.drained?.();
  }
  return events;
}

/** Writes to a temporary file and renames it, so that the output is either complete or absent. */
async function toFile(
  batches: AsyncIterable<readonly Op[]>,
  write: (op: Op) => string,
  out: string,
  { signal }: CliContext,
): Promise<number> {
  const part = `${out}.part`;
  const file = orRefuse(out, () => openSync(part, 'w'));
  let events = 0;
  let closed = false;
  try {
    for await (const batch of batches) {
      if (batch.length > 0) orRefuse(out, () => writeFileSync(file, `${batch.map(write).join('\n')}\n`));
      events += batch.length;
      signal.throwIfAborted();
    }
    closeSync(file);
    closed = true;
    orRefuse(out, () => renameSync(part, out));
  } catch (error) {
    if (!closed) closeSync(file);
    rmSync(part, { force: true });
    throw error;
  }
  return events;
}

/** Reports file system errors as usage errors. */
function orRefuse<T>(out: string, attempt: () => T): T {
  try {
    return attempt();
  } catch (error) {
    throw usageError(`${out} cannot be written: ${messageOf(error)}`, 'Choose a path in an existing, writable folder.');
  }
}
