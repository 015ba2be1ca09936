import type { ReadOp } from '../../../src/history/table/index.js';
import { READS } from '../broker-fields.js';
import { hasZone, isResultName, nanosecondDigits, type Fields } from '../fields.js';
import type { Assembler } from '../import/assemble.js';
import type { Moment } from '../import/calls.js';
import { keyOf, nodeName, numberInText } from '../import/event-of.js';
import type { ForeignEvent } from '../import/foreign-event.js';
import { NEVER, type Operations } from '../import/operations.js';
import { isProcess } from '../parse-op.js';
import { CallForms, type CallForm } from './call-forms.js';
import type { Origins } from './origins.js';
import { dataIn, processIn } from './returned.js';

/** The entries that each call has on the tape. */
const SLOT = { form: 0, output: 1, key: 2, node: 3, argument: 4, result: 5 } as const;
const SLOTS = 6;
/** The tape has pages for this many calls, because one long array would be copied whenever it grows. */
const PAGE_CALLS = 2 ** 13;
/** To compare a bigint with a number is slow. */
const NEVER_AS_BIGINT = BigInt(NEVER);
const INTEGER = /^\d+$/;

/** An event, with the number of the output that it was made from. */
export type MappedOp = ReadOp & { output?: number };

/** The fast path for the whole operations that a map returns. It keeps only their values until they are sorted. */
export class MappedCalls {
  readonly #operations: Operations;
  readonly #origins: Origins;
  readonly #forms: CallForms;
  readonly #pages: unknown[][] = [];
  #size = 0;

  constructor(operations: Operations, origins: Origins) {
    this.#operations = operations;
    this.#origins = origins;
    this.#forms = new CallForms(operations);
    operations.scanned = (moment) => this.#eventAt(moment);
  }

  /** Adds the output with this number. Returns false if it needs the full reader. */
  add(output: Fields, number: number): boolean {
    const form = this.#forms.of(output);
    if (form === null || this.#dependsOnValues(form, output)) return false;
    const start = this.#sinceOrigin(output[form.start]);
    const end = this.#sinceOrigin(output[form.end]);
    // NaN fails this comparison too.
    if (!(start <= end)) return false;
    const process = form.process === undefined ? undefined : processIn(output[form.process]);
    if (process !== undefined && !isProcess(process)) return false;

    const at = SLOTS * (this.#size % PAGE_CALLS);
    // The first page grows, because it may belong to one of many short files.
    if (at === 0) this.#pages.push(this.#size === 0 ? [] : Array<unknown>(SLOTS * PAGE_CALLS));
    const page = this.#pages[this.#pages.length - 1] as unknown[];
    page[at + SLOT.form] = form;
    page[at + SLOT.output] = number;
    page[at + SLOT.key] = fieldOr(form.invoke.key, output, form.key);
    page[at + SLOT.node] = fieldOr(form.invoke.node, output, form.node);
    page[at + SLOT.argument] = fieldOr(form.invoke.value, output, form.argument);
    page[at + SLOT.result] = fieldOr(form.completion.value, output, form.result);
    this.#operations.calls.add(start, end, process, this.#size++);
    return true;
  }

  /** Whether the full reader may see more in an operation than its form shows. */
  #dependsOnValues({ completion }: CallForm, output: Fields): boolean {
    // A list may be the part of a result that came before the failure.
    if (completion.type === 'info') return Object.values(output).some(Array.isArray);
    if (completion.type === 'fail') {
      const mayBeReason = (name: string): boolean => isResultName(name) && typeof output[name] === 'string';
      return (
        Object.values(output).flat().some(Array.isArray) || (!completion.error && Object.keys(output).some(mayBeReason))
      );
    }
    return !this.#operations.hasAnswers && completion.ignored !== undefined && READS.includes(completion.f);
  }

  /** Returns NaN for a time that may mean "never", or may be from another clock than the first. */
  #sinceOrigin(written: unknown): number {
    const { origin, hasDates, clock } = this.#operations;
    if (origin === undefined) return NaN;
    if (hasDates && (written instanceof Date || hasZone(written)) !== clock.hasZones) return NaN;
    const time = hasDates ? nanosecondsIn(written) : numberIn(written);
    if (!hasDates && !clock.fits(Number(time))) return NaN;
    if (typeof time === 'bigint') return time > 0n && time < NEVER_AS_BIGINT ? origin.sinceWhole(time) : NaN;
    return time > 0 && time < NEVER ? origin.sinceExact(time) : NaN;
  }

  /** The event of a plain operation that succeeded, which needs none of the assembler's checks. Otherwise undefined. */
  plainOpAt({ content, isInvoke, process, isStray, time }: Moment, assembler: Assembler): MappedOp | undefined {
    if (content < 0) return undefined;
    const page = this.#pages[Math.floor(content / PAGE_CALLS)] as unknown[];
    const at = SLOTS * (content % PAGE_CALLS);
    const form = page[at + SLOT.form] as CallForm;
    if (!form.isPlain) return undefined;
    const { type, f, ignored, standIn } = isInvoke ? form.invoke : form.completion;
    const key = page[at + SLOT.key];
    const value = page[at + (isInvoke ? SLOT.argument : SLOT.result)];
    const output = page[at + SLOT.output] as number;
    const index = assembler.takeIndex();
    const op: { -readonly [Name in keyof MappedOp]: MappedOp[Name] } =
      key === undefined
        ? { index, time, process, type, f, value, output }
        : { index, time, process, type, f, value, output, key: keyOf(key) };
    if (ignored !== undefined) op.ignored = ignored;
    if (standIn !== undefined) op.standIn = standIn;
    if (isStray) op.isStray = true;
    return op;
  }

  #eventAt({ content, isInvoke, process, isStray, time }: Moment): ForeignEvent {
    const page = this.#pages[Math.floor(content / PAGE_CALLS)] as unknown[];
    const at = SLOTS * (content % PAGE_CALLS);
    const form = page[at + SLOT.form] as CallForm;
    const { type, f, final, error, ignored, standIn } = isInvoke ? form.invoke : form.completion;
    const key = page[at + SLOT.key];
    const node = page[at + SLOT.node];
    return {
      type,
      f,
      value: page[at + (isInvoke ? SLOT.argument : SLOT.result)],
      process,
      place: this.#origins.placeOf(page[at + SLOT.output] as number),
      key: key === undefined ? undefined : keyOf(key),
      time,
      node: node === undefined ? undefined : nodeName(node),
      final,
      error,
      ignored,
      standIn,
      isStray: isStray || undefined,
    };
  }
}

function fieldOr(constant: unknown, output: Fields, name: string | undefined): unknown {
  return name === undefined ? constant : dataIn(output[name], name);
}

function numberIn(time: unknown): number | bigint {
  if (typeof time === 'number' || typeof time === 'bigint') return time;
  if (typeof time !== 'string') return NaN;
  return time.length > 15 && INTEGER.test(time) ? BigInt(time) : (numberInText(time, 'index') ?? NaN);
}

function nanosecondsIn(date: unknown): number | bigint {
  if (date instanceof Date) return Number.isNaN(date.getTime()) ? NaN : BigInt(date.getTime()) * 1_000_000n;
  const digits = typeof date === 'string' ? nanosecondDigits(date) : undefined;
  return digits === undefined ? NaN : BigInt(digits);
}
