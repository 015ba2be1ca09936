import { canonical, type AnomalyEdge, type Operation } from '../../src/internal.js';
import { brief, type Brief, type Finding } from '../shared/brief.js';
import { casEdges, IN_TIME, olderValueEdges, type Use } from '../shared/edges.js';
import { eventsOf, listOf, showCall, showOperation, showRefusal, showValue } from '../shared/words.js';
import type { ModelOp, RegisterRole } from './model.js';
import { failedOperations, modelOp, operationOf, type ObjectHistory } from './object-history.js';
import type { BlockEnds as BlockEndNumbers, UniqueFault as FaultNumbers } from './unique-blocks.js';

/** A finding and its counterexample: operations that are impossible by themselves. */
export interface Explanation {
  readonly anomaly: Omit<Finding, 'key'>;
  readonly operations: readonly Operation[];
}

/** An operation on one object, for an explanation. */
interface Entry {
  readonly operation: Operation;
  readonly op: ModelOp;
  /** The event index of its invocation. */
  readonly inv: number;
  /**
   * The event index of its completion, or Infinity if it is indeterminate. Operation a precedes b in real time if and
   * only if a.ret < b.inv.
   */
  readonly ret: number;
}

/** A violation from unique.ts, with its indexes resolved to operations and values. */
type UniqueFault =
  | { readonly kind: 'never-written'; readonly seen: Entry; readonly value: unknown }
  | {
      readonly kind: 'consumed-twice';
      readonly first: Entry;
      readonly second: Entry;
      readonly value: unknown;
      readonly writer: Entry | undefined;
    }
  | { readonly kind: 'cas-cycle'; readonly cas: readonly Entry[] }
  | { readonly kind: 'too-early'; readonly earlier: Entry; readonly later: Entry; readonly chain: readonly Entry[] }
  | { readonly kind: 'crossed'; readonly a: BlockEnds; readonly b: BlockEnds };

interface BlockEnds {
  readonly firstEnd: Entry | undefined;
  readonly lastBegin: Entry;
  readonly firstValue: unknown;
  readonly lastValue: unknown;
  readonly chain: readonly Entry[];
}

/** Explains a violation in a register with unique values. `proofOf` finds who saw an indeterminate write. */
export function explainUnique(
  fault: FaultNumbers,
  history: ObjectHistory,
  roles: Readonly<Record<string, RegisterRole>>,
  proofOf?: (op: number) => number | undefined,
): Explanation {
  const entries = new Map<number, Entry>();
  const numbers = new Map<Operation, number>();
  const entry = (op: number): Entry => {
    const known = entries.get(op);
    if (known !== undefined) return known;
    const made = entryOf(history, op);
    entries.set(op, made);
    numbers.set(made.operation, op);
    return made;
  };
  const described = tell(resolved(fault, history, entry), () => failedOperations(history), roles);
  const operations = new Set(described.operations);
  const reasons: string[] = [];
  // Iterating a Set also visits items added along the way. The witness of an operation may need a witness itself.
  for (const operation of operations) {
    const by = proofOf?.(numbers.get(operation) ?? -1);
    if (by === undefined || operations.has(entry(by).operation)) continue;
    operations.add(entry(by).operation);
    reasons.push(
      `${showCall(operation)}, whose outcome is unknown, must have happened, ` +
        `because ${showOperation(entry(by).operation)} saw its value`,
    );
  }
  const message =
    reasons.length === 0 ? described.anomaly.message : `${described.anomaly.message} (${listOf(reasons, 4)}.)`;
  const sorted = [...operations].sort((a, b) => a.invoke.index - b.invoke.index);
  return { anomaly: { ...described.anomaly, message, ops: eventsOf(sorted) }, operations: sorted };
}

function entryOf(history: ObjectHistory, number: number): Entry {
  const operation = operationOf(history, number);
  const op = modelOp(history, number);
  return {
    operation,
    op,
    inv: operation.invoke.index,
    ret: op.known ? (operation.completion?.index ?? Infinity) : Infinity,
  };
}

function resolved(fault: FaultNumbers, { values }: ObjectHistory, entry: (op: number) => Entry): UniqueFault {
  const ends = (block: BlockEndNumbers): BlockEnds => ({
    firstEnd: block.firstEnd < 0 ? undefined : entry(block.firstEnd),
    lastBegin: entry(block.lastBegin),
    firstValue: values.value(block.firstValue),
    lastValue: values.value(block.lastValue),
    chain: block.chain.map(entry),
  });
  switch (fault.kind) {
    case 'never-written':
      return { kind: fault.kind, seen: entry(fault.seen), value: values.value(fault.value) };
    case 'consumed-twice':
      return {
        kind: fault.kind,
        first: entry(fault.first),
        second: entry(fault.second),
        value: values.value(fault.value),
        writer: fault.writer < 0 ? undefined : entry(fault.writer),
      };
    case 'cas-cycle':
      return { kind: fault.kind, cas: fault.cas.map(entry) };
    case 'too-early':
      return {
        kind: fault.kind,
        earlier: entry(fault.earlier),
        later: entry(fault.later),
        chain: fault.chain.map(entry),
      };
    case 'crossed':
      return { kind: fault.kind, a: ends(fault.a), b: ends(fault.b) };
  }
}

function tell(
  fault: UniqueFault,
  failed: () => readonly Operation[],
  roles: Readonly<Record<string, RegisterRole>>,
): Explanation {
  switch (fault.kind) {
    case 'never-written':
      return neverWritten(fault, failed(), roles);
    case 'consumed-twice':
      return consumedTwice(fault);
    case 'cas-cycle':
      return casCycle(fault);
    case 'too-early':
      return tooEarly(fault);
    case 'crossed':
      return crossed(fault);
  }
}

function neverWritten(
  { seen, value }: Extract<UniqueFault, { kind: 'never-written' }>,
  failed: readonly Operation[],
  roles: Readonly<Record<string, RegisterRole>>,
): Explanation {
  const aborted = failed.find(({ invoke }) => canonical(written(roles[invoke.f], invoke.value)) === canonical(value));
  if (aborted === undefined) {
    return explanation(
      'phantom-value',
      although(seen, '{0} was never written there', value),
      `${name(seen)} saw ${showValue(value)}, which was never written.`,
      [seen.operation],
    );
  }
  return explanation(
    'aborted-write-seen',
    although(seen, 'the write of {0} was reported as failed', value),
    `${name(seen)} saw ${showValue(value)}, whose only writer, ${showOperation(aborted)}, ${showRefusal(aborted)}.`,
    [aborted, seen.operation],
  );
}

function written(role: RegisterRole | undefined, value: unknown): unknown {
  if (role === 'write') return value;
  return role === 'cas' && Array.isArray(value) ? value[1] : undefined;
}

function consumedTwice({
  first,
  second,
  value,
  writer,
}: Extract<UniqueFault, { kind: 'consumed-twice' }>): Explanation {
  return explanation(
    'lost-update',
    although(second, 'another cas replaced the same {0} with {1}', value, made(first)),
    `${name(first)} and ${name(second)} both replaced the value ${showValue(value)}, but only one of them can have ` +
      `found it: ${origin(writer)}.`,
    [...(writer === undefined ? [] : [writer.operation]), first.operation, second.operation],
  );
}

function casCycle({ cas }: Extract<UniqueFault, { kind: 'cas-cycle' }>): Explanation {
  return explanation(
    'cyclic-cas',
    although(cas[0] as Entry, 'only that cas could have led to {from}'),
    `${listOf(cas.map(name))} depend on each other's values in a cycle, so none of them can have come first.`,
    cas.map((entry) => entry.operation),
    casEdges(cas.map((entry) => entry.operation)),
  );
}

function tooEarly({ earlier, later, chain }: Extract<UniqueFault, { kind: 'too-early' }>): Explanation {
  const forced = chain.filter((entry) => entry !== later).map((entry) => showCall(entry.operation));
  const operations = [earlier, ...chain.filter((entry) => entry !== later), later].map((entry) => entry.operation);
  const ended = `had ended at #${later.ret}, before ${name(earlier)} began`;
  if (earlier.op.f === 'read') {
    const by = forced.length === 0 ? showCall(later.operation) : forced[0];
    return explanation(
      'stale-read',
      staleBrief(earlier, earlier.op.result, made(chain[0] ?? later)),
      `${name(earlier)} saw a value that ${by ?? ''} had replaced: ${name(later)} ${ended}.`,
      operations,
    );
  }
  const link =
    forced.length === 0
      ? `the value of ${name(earlier)}`
      : `a value that came only after ${name(earlier)} (by ${forced.join(', ')})`;
  const depends = forced.length === 0 ? '' : ', which derives from {0},';
  const early = brief(later.operation, `{node} {did}${depends} before the write of {0} began.`, made(earlier));
  return explanation('future-read', early, `${name(later)} depends on ${link}, but it ${ended}.`, operations);
}

/** Explains two blocks that must each precede the other as an old value coming back. */
function crossed({ a, b }: Extract<UniqueFault, { kind: 'crossed' }>): Explanation {
  const old = a.lastBegin.inv > b.lastBegin.inv ? a : b;
  const other = old === a ? b : a;
  return staleInitialValue(old, other) ?? plainlyOverwritten(old, other) ?? oldValueCameBack(old, other);
}

/** A read saw the initial value after an operation on another value had ended. Undefined in any other case. */
function staleInitialValue(old: BlockEnds, other: BlockEnds): Explanation | undefined {
  const late = old.lastBegin;
  const { firstEnd } = other;
  const readsInitialValue = late.op.f === 'read' && old.firstEnd === undefined && old.chain.length === 0;
  if (!readsInitialValue || firstEnd === undefined || other.chain.length > 1) return undefined;
  return explanation(
    'stale-read',
    crossedBrief(old, other),
    `${name(late)} saw the initial value, but ${name(firstEnd)} had ended at #${firstEnd.ret}, before it began.`,
    [...other.chain, firstEnd, late].map(({ operation }) => operation),
  );
}

/** A whole write lies between a read and an earlier operation on the same value. Undefined in any other case. */
function plainlyOverwritten(old: BlockEnds, other: BlockEnds): Explanation | undefined {
  const { firstEnd: earlier, lastBegin: late } = old;
  const overwriter = other.lastBegin;
  const isSingleWrite = overwriter === other.firstEnd && overwriter.op.f === 'write';
  const readsSameValue = late.op.f === 'read' && canonical(old.firstValue) === canonical(old.lastValue);
  if (earlier === undefined || !isSingleWrite || !readsSameValue) return undefined;
  const seen = earlier.op.f === 'read' ? `${name(earlier)} had seen it` : `${name(earlier)} had ended`;
  return explanation(
    'stale-read',
    crossedBrief(old, other),
    `${name(late)} saw ${showValue(old.lastValue)}, which ${name(overwriter)} had overwritten: ` +
      `${showCall(overwriter.operation)} began after ${seen}, and ended at #${overwriter.ret}, before the read began.`,
    byInvocation([...old.chain, earlier, overwriter, late]),
  );
}

/** The general case, in which chains of cas may link the values of a block. */
function oldValueCameBack(old: BlockEnds, other: BlockEnds): Explanation {
  const late = old.lastBegin;
  const newer = showValue(other.firstValue);
  const witness = `${nameOf(other.firstEnd)}, which ended at #${other.firstEnd?.ret ?? 0}`;
  return explanation(
    kindOfLate(late),
    crossedBrief(old, other),
    `${name(late)} ${late.op.f === 'write' ? 'wrote' : 'saw'} ${showValue(needed(late, old))} too late. ` +
      `Before it began, the register already held ${newer}, as shown by ${witness}. ` +
      `${newer} is newer than ${showValue(old.firstValue)}, because ${firstEvidence(old, other)}. ` +
      `${runs([old, other])}Each value was written once, so an overwritten value cannot come back.`,
    byInvocation([...old.chain, old.firstEnd, ...other.chain, other.lastBegin, other.firstEnd, late]),
    crossedEdges(old, other),
  );
}

function kindOfLate({ op }: Entry): string {
  if (op.f === 'read') return 'stale-read';
  return op.f === 'cas' ? 'stale-cas' : 'write-order';
}

function byInvocation(entries: readonly (Entry | undefined)[]): readonly Operation[] {
  return entries.flatMap((entry) => entry?.operation ?? []).sort((a, b) => a.invoke.index - b.invoke.index);
}

/** The operation that saw the old value came after one that had the newer value. */
function crossedEdges(old: BlockEnds, other: BlockEnds): readonly AnomalyEdge[] {
  if (other.firstEnd === undefined) return [];
  const use = (entry: Entry): Use => ({ ...entry, value: entry.op.f === 'read' ? entry.op.result : made(entry) });
  const late = { ...old.lastBegin, value: needed(old.lastBegin, old) };
  const premises = old.firstEnd === undefined ? [] : [[use(old.firstEnd), use(other.lastBegin)] as const];
  const isInitial = old.firstEnd === undefined && canonical(late.value) === canonical(old.firstValue);
  return olderValueEdges([use(other.firstEnd), late], premises, IN_TIME, isInitial);
}

function crossedBrief(old: BlockEnds, other: BlockEnds): Brief {
  const { lastBegin: late, firstValue } = old;
  if (canonical(needed(late, old)) !== canonical(firstValue)) {
    const template = '{node} {did}, which derives from {0}, although {1} had been written after {0}.';
    return brief(late.operation, template, firstValue, other.firstValue);
  }
  return old.firstEnd === undefined
    ? although(late, '{0} had been written', other.firstValue)
    : staleBrief(late, firstValue, other.firstValue);
}

function staleBrief(late: Entry, old: unknown, newer: unknown): Brief {
  if (late.op.f !== 'read') return although(late, '{0} had been written after {1}', newer, old);
  return although(late, `${old === null ? '' : 'the newer value '}{0} had been written`, newer);
}

function although({ operation }: Entry, clause: string, ...values: readonly unknown[]): Brief {
  return brief(operation, `{node} {did}, although ${clause}.`, ...values);
}

/** The value that a write or cas stores. */
function made({ op }: Entry): unknown {
  return written(op.f === 'cas' ? 'cas' : 'write', op.argument);
}

/** Explains how a chain of cas operations links different values of one block. */
function runs(blocks: readonly BlockEnds[]): string {
  return blocks
    .filter(({ firstValue, lastValue }) => canonical(firstValue) !== canonical(lastValue))
    .map(({ firstValue, lastValue, chain }) => {
      const cas = chain.filter((entry) => entry.op.f === 'cas').map((entry) => showCall(entry.operation));
      return (
        `${showValue(firstValue)} and ${showValue(lastValue)} are linked by a chain of cas (${listOf(cas, 4)}), ` +
        'which no write can interrupt. '
      );
    })
    .join('');
}

function firstEvidence(old: BlockEnds, other: BlockEnds): string {
  if (old.firstEnd === undefined) return `${showValue(old.firstValue)} is the initial value`;
  return `${name(old.firstEnd)} had ended at #${old.firstEnd.ret} before ${name(other.lastBegin)} began`;
}

function needed(late: Entry, block: BlockEnds): unknown {
  return late.op.f === 'cas' && Array.isArray(late.op.argument)
    ? (late.op.argument as readonly unknown[])[0]
    : block.lastValue;
}

function origin(writer: Entry | undefined): string {
  return writer === undefined
    ? 'it is the initial value, which was not written again'
    : `it was written only by ${name(writer)}`;
}

function nameOf(entry: Entry | undefined): string {
  return entry === undefined ? 'the initial value' : name(entry);
}

function name(entry: Entry): string {
  return showOperation(entry.operation);
}

function explanation(
  kind: string,
  brief: Brief,
  message: string,
  operations: readonly Operation[],
  edges: readonly AnomalyEdge[] = [],
): Explanation {
  const unique = [...new Set(operations)];
  return {
    anomaly: { kind, message, ...brief, ops: eventsOf(unique), ...(edges.length > 0 && { edges }) },
    operations: unique,
  };
}
