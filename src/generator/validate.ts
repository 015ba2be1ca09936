import { FaultlineError, isUsageError, messageOf } from '../errors.js';
import type { Op } from '../history/op.js';
import { withRest } from './ask.js';
import { lift, type Source } from './source.js';
import type { Generator, GeneratorContext, Next } from './types.js';
import { isRecord } from '../history/is-record.js';

/**
 * Wraps a plug-in's generator with validation. If the generator throws, returns an invalid result or uses a busy
 * thread, the wrapper throws FaultlineError `generator-invalid` with `name` and the problem.
 */
export function validate(name: string, source: Source): Generator {
  return new Validated(name, lift(source));
}

class Validated implements Generator {
  constructor(
    private readonly name: string,
    private readonly child: Generator,
  ) {}

  next(context: GeneratorContext): Next {
    const next = guarded(this.name, () => this.child.next(context));
    const complaint = complaintAbout(next, context);
    if (complaint !== undefined) throw invalid(this.name, complaint);
    if (next.kind === 'done') return next;
    const rest = next.rest === this.child ? this : new Validated(this.name, next.rest);
    return withRest(next, rest);
  }

  update(context: GeneratorContext, event: Op): Generator {
    const update = this.child.update?.bind(this.child);
    if (update === undefined) return this;
    const child = guarded(this.name, () => update(context, event));
    if (!isGenerator(child)) throw invalid(this.name, `update returned ${shown(child)} instead of a generator`);
    return child === this.child ? this : new Validated(this.name, child);
  }
}

function guarded<T>(name: string, action: () => T): T {
  try {
    return action();
  } catch (error) {
    if (error instanceof FaultlineError && error.code === 'generator-invalid') throw error;
    if (isUsageError(error)) throw error;
    throw new FaultlineError('generator-invalid', `the generator of ${name} threw: ${messageOf(error)}`, {
      cause: error,
    });
  }
}

function invalid(name: string, complaint: string): FaultlineError {
  return new FaultlineError('generator-invalid', `the generator of ${name}: ${complaint}`);
}

/** Returns the problem with a result, if any. The types rule these out, but a plug-in may be plain JavaScript. */
function complaintAbout(next: unknown, context: GeneratorContext): string | undefined {
  if (!isRecord(next)) return `next returned ${shown(next)} instead of a result`;
  switch (next.kind) {
    case 'done':
      return undefined;
    case 'pending':
      if (!isGenerator(next.rest)) return `a pending result without a rest: ${shown(next)}`;
      return isTime(next.until) ? undefined : `a pending result until ${shown(next.until)}, which is not a time`;
    case 'op':
      return isGenerator(next.rest)
        ? complaintAboutOp(next.op, context)
        : `an operation without a rest: ${shown(next.op)}`;
    default:
      return `next returned ${shown(next)}, whose kind is neither op, pending nor done`;
  }
}

function complaintAboutOp(op: unknown, context: GeneratorContext): string | undefined {
  if (!isRecord(op) || typeof op.f !== 'string' || op.f === '') return `an operation without f: ${shown(op)}`;
  if (op.value === undefined) return `an operation without a value (null for none): ${shown(op)}`;
  if (op.key !== undefined && typeof op.key !== 'string' && typeof op.key !== 'number')
    return `a key must be a string or a number: ${shown(op)}`;
  if (!isTime(op.time)) return `an operation at ${shown(op.time)}, which is not a time`;
  if (op.thread === undefined)
    return context.free.length > 0 ? undefined : `an operation although no thread is free: ${shown(op)}`;
  const fits = (op.time !== undefined && Number(op.time) > context.time ? context.threads : context.free).some(
    (thread) => thread === op.thread,
  );
  return fits
    ? undefined
    : `an operation on thread ${shown(op.thread)}, which is not free or belongs to another generator: ${shown(op)}`;
}

function isTime(time: unknown): boolean {
  return time === undefined || (typeof time === 'number' && !Number.isNaN(time));
}

function isGenerator(value: unknown): value is Generator {
  return isRecord(value) && typeof value.next === 'function';
}

function shown(value: unknown): string {
  if (typeof value === 'function') return 'a function';
  try {
    return JSON.stringify(value) ?? String(value);
  } catch {
    return 'something that is not JSON';
  }
}
