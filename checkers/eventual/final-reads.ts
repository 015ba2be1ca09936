import {
  answeredBy,
  groupBy,
  NS_PER_MS,
  phaseStart,
  type CheckContext,
  type History,
  type Op,
  type Operation,
  type OperationList,
} from '../../src/internal.js';
import { shorten } from '../shared/brief.js';
import { healingOf, type Healing } from './healing.js';

/** An operation that succeeded. */
export interface Done extends Operation {
  readonly completion: Op;
}

export const isDone = (operation: Operation): operation is Done => operation.completion?.type === 'ok';

const isMarked = ({ invoke, completion }: Operation): boolean => (invoke.final ?? completion?.final) === true;

/** A history without nodes does not say which processes share one, so each process stands for a node of its own. */
export function readerOf(read: Operation): string {
  const { node, process } = read.invoke;
  return answeredBy(read) ?? (node === undefined ? `process ${process}` : `a client of ${node}`);
}

/** The subject of a template for `brief`. */
export const who = (read: Operation): string =>
  answeredBy(read) ? '{node}' : `Process ${Number(read.invoke.process)}`;

/** Names a second reader in such a template. */
export const whoElse = (read: Operation): string => shorten(answeredBy(read) ?? 'another', 16);

/** What the whole history says about its end. */
export interface Setting {
  readonly healing: Healing;
  /** The nodes that must be read: those with clients, whether or not they keep the data themselves. */
  readonly nodes: readonly string[];
  readonly tiers: CheckContext['tiers'];
  /** Whether the history marks its final reads. */
  readonly hasMarks: boolean;
  readonly byProcess: ReadonlyMap<Op['process'], OperationList>;
  /** The number of processes that did not end in doubt. There are at least that many clients. */
  readonly clients: number;
  /** For a run: when its final phase began, and how long the nodes may take to catch up, in nanoseconds. */
  readonly run: { readonly from: number; readonly bound: number } | undefined;
}

export type Context = Pick<
  CheckContext,
  'initial' | 'nodes' | 'tiers' | 'withoutData' | 'nemesisTraits' | 'livenessBoundMs'
>;

export function settingOf(history: History, context: Context): Setting {
  const operations = history.clients;
  const byProcess = operations.groupBy((row) => history.table.process[row] as number);
  const run = runOf(history, context);
  const nodes = run === undefined ? nodesOfFile(operations, context.nodes) : context.nodes;
  const { withoutData = [] } = context;
  return {
    healing: healingOf(history, context.nemesisTraits),
    nodes: [...new Set(nodes)].filter((node) => !withoutData.includes(node)),
    tiers: context.tiers,
    hasMarks: operations.findLast((operation) => operation.invoke.f === 'read' && isMarked(operation)) !== undefined,
    byProcess,
    clients: [...byProcess.values()].filter((ofProcess) => !endsInDoubt(ofProcess)).length,
    run,
  };
}

function runOf({ notes }: History, { livenessBoundMs }: Context): Setting['run'] {
  const finalPhase = phaseStart(notes, 'final');
  if (finalPhase === undefined && phaseStart(notes, 'load') === undefined) return undefined;
  return { from: finalPhase?.time ?? Infinity, bound: livenessBoundMs * NS_PER_MS };
}

function nodesOfFile(operations: OperationList, known: readonly string[]): readonly string[] {
  // Clients that pick their nodes themselves cannot be sent to each one.
  if (operations.some(({ invoke }) => invoke.routed === true)) return [];
  const answering = new Set<string | undefined>();
  for (const operation of operations) answering.add(answeredBy(operation));
  return [...known, ...answering].filter((node) => node !== undefined);
}

/** Whether a read is by a process that stands for a node, and whose client has gone on under another number. */
export function isRetired(read: Operation, { byProcess }: Setting): boolean {
  const { node, process } = read.invoke;
  return (answeredBy(read) ?? node) === undefined && endsInDoubt(byProcess.get(process));
}

function endsInDoubt(ofProcess: OperationList | undefined): boolean {
  return ofProcess?.at(-1)?.completion?.type === 'info';
}

/** The last read of each reader of one key. */
export interface Ending {
  /** Those that must be complete, in order of invocation. */
  readonly final: readonly Done[];
  /** Those that may still lag. They count if they show that the reader had caught up. */
  readonly early: readonly Done[];
  /** The readers that have neither. */
  readonly unread: readonly string[];
}

export function endingOf(writes: readonly Operation[], reads: readonly Operation[], setting: Setting): Ending {
  const { run } = setting;
  return run === undefined ? endingOfFile(writes, reads, setting) : endingOfRun(writes, reads, setting, run);
}

/**
 * The reads of a run are final once the nodes have had the liveness bound to catch up. A node counts as read even if
 * another one answered for it, because its clients can see nothing else.
 */
function endingOfRun(
  writes: readonly Operation[],
  reads: readonly Operation[],
  { healing, hasMarks, nodes }: Setting,
  run: NonNullable<Setting['run']>,
): Ending {
  const quietSince = writes.reduce((time, write) => Math.max(time, endOf(write)), run.from);
  const due = healing.unhealed === undefined ? quietSince + run.bound : Infinity;
  const meantAsFinal = reads.filter((read) => (hasMarks ? isMarked(read) : read.invoke.time >= run.from));
  const done = meantAsFinal.filter(isDone);
  const last = [...new Map(done.map((read) => [readerOf(read), read])).values()];
  last.sort((a, b) => a.invoke.index - b.invoke.index);
  const asked = new Set(done.flatMap((read) => [read.invoke.node, answeredBy(read)]));
  return {
    final: last.filter(({ invoke }) => invoke.time > due),
    early: last.filter(({ invoke }) => invoke.time <= due),
    unread: nodes.filter((node) => !asked.has(node)),
  };
}

/** In a file, a read is final if it began after all writes and faults. If the file has marks, it needs one too. */
function endingOfFile(writes: readonly Operation[], reads: readonly Operation[], setting: Setting): Ending {
  const { healing, hasMarks, nodes } = setting;
  const lastFault = (healing.unhealed ?? healing.last)?.index ?? -1;
  const { lastWriteBegan, quietSince } = quietOf(writes, healing);
  const isSettled = (read: Done): boolean => healing.unhealed === undefined && read.invoke.index > quietSince;
  const successors = new Successors(reads, setting, quietSince);
  const byReader = groupBy(reads, readerOf);

  const final: Done[] = [];
  const early: Done[] = [];
  const unread = nodes.filter((node) => !byReader.has(node));
  for (const [reader, attempts] of byReader) {
    const isCalledFinal = attempts.some((attempt) => isMarked(attempt) && isDone(attempt));
    const read = lastReadOf(attempts, isCalledFinal, lastWriteBegan);
    if (read !== undefined && isSettled(read) && isCalledFinal === hasMarks) {
      final.push(read);
      continue;
    }
    const isReplaced = !isCalledFinal && successors.takeOver(attempts.at(-1) as Operation);
    if (isReplaced) continue;
    if (read !== undefined && read.invoke.index > lastFault) early.push(read);
    else unread.push(reader);
  }
  return { final: final.sort((a, b) => a.invoke.index - b.invoke.index), early, unread };
}

/** The indices of two events: where the last write began, and where the last write or fault ended. */
function quietOf(writes: readonly Operation[], healing: Healing): { lastWriteBegan: number; quietSince: number } {
  let lastWriteBegan = -1;
  let quietSince = healing.last?.index ?? -1;
  for (const write of writes) {
    if (write.completion?.type === 'fail') continue;
    lastWriteBegan = write.invoke.index;
    quietSince = Math.max(quietSince, isDone(write) ? write.completion.index : write.invoke.index);
  }
  return { lastWriteBegan, quietSince };
}

/** The last successful read among a reader's attempts, if it can say anything about the end. */
function lastReadOf(attempts: readonly Operation[], isCalledFinal: boolean, lastWriteBegan: number): Done | undefined {
  const read = attempts.findLast(isDone);
  if (read === undefined || read.completion.index <= lastWriteBegan) return undefined;
  // If a later attempt failed, that one was meant to be the final read.
  const isLastAttempt = attempts.every(({ invoke }) => invoke.index < read.completion.index);
  return isCalledFinal || isLastAttempt ? read : undefined;
}

/** Knows which processes of a history without nodes owe no final read, because another process took their place. */
class Successors {
  readonly #setting: Setting;
  readonly #quietSince: number;
  readonly #highestProcess: number;
  /** A history may leave all marked reads to new clients. Each then stands in for an earlier one. */
  #standIns: number;

  constructor(reads: readonly Operation[], setting: Setting, quietSince: number) {
    this.#setting = setting;
    this.#quietSince = quietSince;
    this.#highestProcess = reads.reduce((highest, { invoke }) => Math.max(highest, Number(invoke.process)), -1);
    const marking = new Set(reads.filter(isMarked).map(({ invoke }) => invoke.process));
    const areAllNew = [...marking].every((process) => setting.byProcess.get(process)?.every(isMarked));
    this.#standIns = areAllNew ? marking.size : 0;
  }

  /** Whether another process takes over from the one whose last read this is. That may use up a stand-in. */
  takeOver(lastRead: Operation): boolean {
    if (answeredBy(lastRead) !== undefined) return false;
    const { hasMarks, byProcess, clients } = this.#setting;
    const { process, index } = lastRead.invoke;
    const isMeantAsFinal = hasMarks ? isMarked(lastRead) : index > this.#quietSince;
    if (endsInDoubt(byProcess.get(process))) {
      // After an unknown outcome, a client goes on as its process plus the number of clients.
      return !isMeantAsFinal || this.#highestProcess >= Number(process) + clients;
    }
    if (isMeantAsFinal || this.#standIns === 0) return false;
    this.#standIns--;
    return true;
  }
}

export function endOf({ invoke, completion }: Operation): number {
  return (completion ?? invoke).time;
}
