/** Finds the evidence in a run that a correct node had a reason to exit: it may have lost something that it needs. */
import type { RecordedFault } from '../../../src/history/faults.js';
import { isFileError } from '../../../src/history/file-errors.js';
import { disturbanceIn } from '../../../src/history/holds.js';
import { corePhaseOf, exitNote, type ExitNote } from '../../../src/history/notes.js';
import { firstPosition } from '../../../src/history/operation-list.js';
import { SpanIndex, type Span } from '../../../src/history/spans.js';
import { OUTCOME } from '../../../src/history/table/index.js';
import { isLine } from '../../../src/line-kinds.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { instancesOf, type Plan } from '../../store/schema.js';

/** A program may take this long to notice a loss and to shut down, and may serve meanwhile. */
const GRACE_NS = 5 * NS_PER_S;
/** The effects of an upset may last this long, as when a database replays its log, or a connection times out. */
export const AFTERMATH_NS = 60 * NS_PER_S;

/** An exit that may be deliberate. */
export interface Departure extends Pick<ExitNote, 'node' | 'line' | 'blamesSurroundings' | 'isUncaught'> {
  /** Also its `line`, if it gave no reason. */
  readonly how?: string;
  /** Undefined if it is not known. */
  readonly time: number | undefined;
  /** Set if only a child has exited. It may need another program of its own node. */
  readonly isChild?: true;
}

/** Something that faultline did to the system. Times are in nanoseconds. */
interface Upset {
  readonly from: number;
  readonly to: number;
  /** The nodes that it hit, if it left the links and all other nodes alone. */
  readonly only?: readonly string[];
  /** Set if it ended their programs, so that the next ones have lost nothing. */
  readonly isStop?: boolean;
  /** What it can take from a node. Undefined if that may be anything. */
  readonly takes?: readonly Loss[] | undefined;
}

type Loss = 'peers' | 'time' | 'disk';

/** The first row with a capability that a nemesis needs applies to its faults. */
const LOSSES: readonly (readonly [capability: string, losses: readonly Loss[]])[] = [
  ['disk-damage', ['peers', 'disk']],
  ['pause', ['peers', 'time']],
  ['clock', ['time']],
];

export class Upsets {
  readonly #history: AnalyzedHistory;
  readonly #upsets: SpanIndex<Upset>;
  readonly #exits: SpanIndex<{ readonly node: string; readonly time: number }>;
  readonly #plan: Plan;

  constructor(plan: Plan, history: AnalyzedHistory) {
    const { nemesisTraits } = plan;
    const faults = history.faults.filter(({ nemesis }) => nemesisTraits[nemesis]?.hitsClients !== true);
    const upsets = [...faults.map((fault) => upsetOf(fault, plan, history)), ...besidesFaults(history)];
    const exits = history.notes.flatMap((op) => {
      const note = exitNote(op);
      return note === undefined || note.child !== undefined ? [] : { node: note.node, time: op.time };
    });
    this.#plan = plan;
    this.#history = history;
    this.#upsets = new SpanIndex(upsets, ({ from, to }) => [from, to + AFTERMATH_NS]);
    this.#exits = new SpanIndex(exits, ({ time }) => [time, time]);
  }

  explain(departure: Departure): boolean {
    const { time } = departure;
    const explains = (upset: Upset): boolean =>
      concerns(upset, departure) && this.#fits(upset, departure) && !this.#hasPassed(upset, departure);
    return this.#upsets.some(time ?? 0, time ?? Infinity, explains);
  }

  /** Whether an upset takes something that the node had, and whose loss it may have meant. */
  #fits({ takes }: Upset, { how, line, isUncaught, isChild }: Departure): boolean {
    const isOrderly = isUncaught !== true;
    // The only node of a project may need a service that is no node.
    const hasPeers = this.#plan.nodes > 1 || (isOrderly && (isChild === true || instancesOf(this.#plan) !== undefined));
    const mayBeWatchdog = line === how ? how !== 'exit code 0' : isLine(line, 'delay');
    const mayMiss: Readonly<Record<Loss, boolean>> = {
      peers: hasPeers || isLine(line, 'portInUse'),
      time: isLine(line, 'expiry') || (isOrderly && (hasPeers || mayBeWatchdog)),
      disk: isOrderly || isLine(line, 'diskTrouble'),
    };
    return takes?.some((loss) => mayMiss[loss]) ?? true;
  }

  /** Whether the run shows that an upset no longer mattered. An orderly exit that names its loss is believed longer. */
  #hasPassed({ to, only }: Upset, { node, time, blamesSurroundings, isUncaught }: Departure): boolean {
    if (time === undefined || time <= to + GRACE_NS) return false;
    if (blamesSurroundings === true && isUncaught !== true) return false;
    const later: Span = [to + GRACE_NS, time];
    const hasExited = (name: string): boolean => this.#exits.some(to, time - 1, (exit) => exit.node === name);
    const wasStopped = this.#upsets.some(
      time,
      time,
      (next) => next.isStop === true && next.from > to && next.only?.includes(node) === true,
    );
    // A program that has met the upset may be doomed by it, until it takes a write again.
    if (!wasStopped && !hasExited(node)) return this.#tookWrite(later, node);
    // A later one can only be waiting for the others, which is no reason if they cannot start either.
    return only?.every((name) => name === node || hasExited(name)) === true || this.#tookWrite(later);
  }

  /** Whether a write began and succeeded within a span, at this node or else at any. */
  #tookWrite([from, to]: Span, node?: string): boolean {
    const { recorded, clients } = this.#history;
    const { outcome, answeredBy } = recorded.table;
    const positionOf = (time: number): number =>
      firstPosition(clients.length, (position) => recorded.invokedAt(clients.rows[position] as number) >= time);
    const isTaken = (row: number): boolean =>
      outcome[row] === OUTCOME.ok && recorded.changesData(row) && recorded.completedAt(row) <= to;
    return clients.rows
      .subarray(positionOf(from), positionOf(to))
      .some((row) => isTaken(row) && (node === undefined || answeredBy(row) === node));
  }
}

function upsetOf(fault: RecordedFault, { nemesisTraits }: Plan, history: AnalyzedHistory): Upset {
  const { nemesis, harm, targets, to, race } = fault;
  const needs = nemesisTraits[nemesis]?.needs ?? [];
  const [, losses] = LOSSES.find(([capability]) => needs.includes(capability)) ?? [];
  const takes = harm.part === 'links' ? (['peers'] as const) : losses;
  const span = { from: history.onsetOf(fault), to, takes: race === undefined ? takes : undefined };
  if (harm.part !== 'programs' || race !== undefined || targets.length === 0) return span;
  // The exit that the error of a file allows has no note, and the fault then stops the program.
  return { ...span, only: targets, isStop: harm.state === 'killed' || isFileError(fault) };
}

/** Administrative calls, the quorum-only phase, and the interruptions of an application's statements. */
function besidesFaults({ notes, adminCalls }: AnalyzedHistory): readonly Upset[] {
  const core = corePhaseOf(notes);
  const calls = [...adminCalls, ...(core === undefined ? [] : [{ invoke: core.start, completion: core.end }])];
  return [
    ...calls.map(({ invoke, completion }) => ({ from: invoke.time, to: completion?.time ?? Infinity })),
    ...notes.flatMap((op) => disturbanceIn(op) ?? []).map(({ fromNs, toNs }) => ({ from: fromNs, to: toNs })),
  ];
}

/** A program must be able to start after its own end, unless another one has taken its port meanwhile. */
function concerns({ only = [], isStop }: Upset, { node, line, isChild }: Departure): boolean {
  const isOwnStop = isStop === true && only.every((name) => name === node);
  return !isOwnStop || isChild === true || isLine(line, 'portInUse');
}
