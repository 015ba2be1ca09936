/** Makes the stored trace of a scene. */
import { defined, type Trace, type Traced } from '../../runner/index.js';
import type { Hold } from '../../src/history/holds.js';
import type { Operation } from '../../src/history/op.js';
import { requestsOf } from '../round.js';
import type { Reading } from '../statements/reading.js';
import { Shown } from '../statements/shown.js';
import { differenceOf, type Orders } from './difference.js';
import { Fates } from './fates.js';
import type { Memory } from './memory.js';
import { isWrite, nameOfPoint, type Profile, type Step } from './points.js';
import type { Role, Scene, Sent } from './scene.js';

const MAX_STATEMENTS = 100;
const MAX_IN_BACKGROUND = 10;
const ROLES: readonly Role[] = ['first', 'second'];

/** A round that has been interrupted. */
export interface Interrupted {
  readonly hold: Hold;
  readonly scene: Scene;
  /** That of its first call. */
  readonly profile: Profile;
  readonly secondProfile: Profile | undefined;
  readonly orders: Record<Role, Orders> | undefined;
  readonly chores: readonly string[];
  readonly round: readonly Operation[];
  readonly memory: Memory;
}

export function traceOf(interrupted: Interrupted): Trace {
  const { hold, scene, round, orders } = interrupted;
  const own = withoutJobs(interrupted);
  const { parallel, isMixed } = sentInParallel(interrupted);
  const senderOf = (one: Sent): Traced['by'] => {
    if (parallel.includes(one)) return 'first';
    return own.includes(one) ? (scene.senders.get(one) as Role) : 'background';
  };
  const sentBy = (role: Role): readonly Sent[] => own.filter((one) => senderOf(one) === role);
  const difference = orders && differenceOf({ first: sentBy('first'), second: sentBy('second') }, orders);
  const fates = new Fates([...scene.all], hold.kind === 'cut' ? scene.found : undefined);
  const doubtful = new Set(ROLES.flatMap((role) => mayBeOfJobs(role, sentBy(role), fates, interrupted)));
  const shown = new Shown(round.flatMap(valuesOf));
  const traced = (sent: Sent, by: Traced['by'], mark?: Traced['mark']): Traced => {
    const counterpart = difference?.counterparts.get(sent);
    return {
      ...plain(sent, by, shown, mark),
      ...(fates.aborts.has(sent) && { isAbort: true }),
      ...(fates.undone.has(sent) && { isUndone: true }),
      ...(doubtful.has(sent) && { mayBeOfJob: true }),
      ...(counterpart && { serial: shown.of(sent.statement, counterpart.reply).result ?? '' }),
    };
  };

  const kept = new Set([...around(scene, telling(own, interrupted)), ...inBackground(own, interrupted)]);
  const unsent = hold.kind === 'cut' ? unsentWrites(interrupted) : [];
  const statements = [
    ...[...scene.all].filter((one) => kept.has(one)).map((one) => traced(one, senderOf(one), markOf(one, interrupted))),
    ...unsent.slice(0, MAX_STATEMENTS).map((one) => plain(one, 'first', shown, 'unsent')),
  ];
  const isRepeated = round.flatMap(requestsOf).some(({ isRepeat }) => isRepeat);
  const facts = {
    ...(isRepeated && { isRepeated }),
    ...(isMixed && { isMixed }),
    ...defined({ earlier: difference?.earlier }),
  };
  return { hold, statements, total: own.length, ...facts };
}

function plain(sent: Sent, by: Traced['by'], shown: Shown, mark: Traced['mark']): Traced {
  const { statement, reading, opener } = sent;
  const reply = mark === 'unsent' ? undefined : sent.reply;
  return {
    by,
    database: statement.database,
    protocol: statement.protocol,
    ...shown.of(statement, reply),
    verb: reading.verb,
    tables: reading.tables,
    writes: reading.writes,
    ...((opener !== undefined || sent.reply?.inTransaction === true) && { inTransaction: true }),
    ...(reply?.error !== undefined && { isError: true }),
    ...defined({ mark }),
  };
}

/** What others have written to the tables of the calls. The calls' own parallel statements have familiar shapes. */
function inBackground(own: readonly Sent[], { scene, chores, memory }: Interrupted): readonly Sent[] {
  const tables = new Set(own.flatMap(({ reading }) => reading.tables).filter((table) => !chores.includes(table)));
  const isOfJob = (sent: Sent): boolean => !own.includes(sent) && !memory.ownership.shapes.has(sent.reading.shape);
  const writes = [...scene.all].filter((sent) => isOfJob(sent) && sent.reading.writes.some((one) => tables.has(one)));
  return writes.slice(0, MAX_IN_BACKGROUND);
}

/**
 * A call may take another path than when it runs alone. So an unusual statement counts as its own if it is in one of
 * its transactions, or if it uses the same tables and no job is known to send it.
 */
function withoutJobs({ scene, memory: { ownership, idleShapes } }: Interrupted): readonly Sent[] {
  const all = [...scene.senders.keys()];
  const usual = all.filter((sent) => sent === scene.found || ownership.shapes.has(sent.reading.shape));
  const tables = new Set(usual.flatMap(({ reading }) => reading.tables));
  const isNear = ({ reading }: Sent): boolean =>
    !idleShapes.has(reading.shape) && reading.tables.some((table) => tables.has(table));
  const transactions = new Set([...usual, ...all.filter(isNear)].map((sent) => sent.opener ?? sent));
  return all.filter((sent) => transactions.has(sent.opener ?? sent));
}

/**
 * A job may send the same statement as a call, and in the turn of that call. So if a call has more statements of a
 * shape than its serial orders account for, any of them may be a job's. The held one is not, because it has delayed the
 * call, and neither is the rest of its transaction.
 */
function mayBeOfJobs(role: Role, own: readonly Sent[], fates: Fates, interrupted: Interrupted): readonly Sent[] {
  const { hold, scene, profile, secondProfile, orders, memory, round } = interrupted;
  const alone = (role === 'first' ? profile : secondProfile)?.sent ?? [];
  const serial = orders === undefined ? [alone] : [orders[role].alone, orders[role].after];
  // A client that repeats its request has the call made twice.
  const calls = 1 + round.flatMap(requestsOf).filter(({ isRepeat }) => isRepeat).length;
  const isEffective = (sent: Sent): boolean =>
    sent.reading.writes.length > 0 &&
    sent.reply?.error === undefined &&
    sent.reply?.rows !== 0 &&
    !fates.undone.has(sent);
  const isInDoubt = (shape: string, alike: readonly Sent[]): boolean => {
    const counts = serial.map((sent) => calls * sent.filter(({ reading }) => reading.shape === shape).length);
    const effective = alike.filter(isEffective).length;
    // If some order skips a write, the call may have skipped it here too.
    if (memory.jobShapes.has(shape)) return alike.length > Math.max(...counts) || effective > Math.min(...counts);
    // A call may try a statement again, but not a write that it knows to have worked.
    return hold.kind === 'hold' && effective > Math.max(1, ...counts);
  };
  const onData = own.filter(({ reading }) => reading.tables.length > 0 && reading.verb !== 'commit');
  const byShape = [...Map.groupBy(onData, ({ reading }) => reading.shape)];
  const held = scene.found?.opener ?? scene.found;
  const inDoubt = byShape.flatMap(([shape, alike]) => (isInDoubt(shape, alike) ? alike : []));
  return inDoubt.filter((sent) => (sent.opener ?? sent) !== held);
}

/**
 * A call that sends several statements at once goes on while one of them is held, so the rest arrive in the turn of
 * the second call. They are those that have also arrived while it was held there alone, that it has otherwise failed to
 * send, and that the second does not usually send. If it does, and now has more of them, the two are mixed.
 */
function sentInParallel({ hold, scene, profile, secondProfile, memory }: Interrupted) {
  if (secondProfile === undefined) return { parallel: [] as Sent[], isMixed: false };
  const missing = profile.steps.filter(
    (step) => memory.ownership.parallelTo(hold).includes(step.shape) && isMissing(step, scene),
  );
  const outsideTransactions = scene.sentBy('second').filter(({ opener }) => opener === undefined);
  const parallel: Sent[] = [];
  let isMixed = false;
  for (const [shape, { length }] of Map.groupBy(missing, (step) => step.shape)) {
    const alike = outsideTransactions.filter(({ reading }) => reading.shape === shape);
    const usual = secondProfile.steps.filter((step) => step.shape === shape).length;
    if (usual === 0) parallel.push(...alike.slice(0, length));
    else isMixed ||= alike.length > usual;
  }
  return { parallel, isMixed };
}

/** Whether the first call has not come to this one of its usual steps. */
function isMissing({ shape, occurrence }: Step, scene: Scene): boolean {
  return scene.sentBy('first').filter(({ reading }) => reading.shape === shape).length <= occurrence;
}

/** What the test has sent and read in a call. */
function valuesOf(call: Operation): readonly unknown[] {
  const texts = requestsOf(call).flatMap(({ path, body, remark }) => [path, body, remark]);
  return [call.invoke.value, call.completion?.value, ...texts];
}

/** Leaves out bookkeeping, and the reads of what neither call has written. */
function telling(statements: readonly Sent[], { scene, chores }: Interrupted): readonly Sent[] {
  const written = new Set(statements.flatMap(({ reading }) => reading.writes));
  const isMarked = (sent: Sent): boolean =>
    sent === scene.found || scene.waited.has(sent) || sent.reply?.error !== undefined;
  const isIdle = ({ verb, tables }: Reading): boolean => verb === 'select' && !tables.some((one) => written.has(one));
  const isChore = ({ verb, tables }: Reading): boolean =>
    verb !== 'commit' && tables.length > 0 && tables.every((one) => chores.includes(one));
  return statements.filter((sent) => isMarked(sent) || !(isIdle(sent.reading) || isChore(sent.reading)));
}

/**
 * Of too many statements, the writes are kept first, and settings such as `SET timezone` last. Among equals, each call
 * keeps those nearest to the point, so that a long call does not push out the other.
 */
function around({ found: point, senders }: Scene, statements: readonly Sent[]): readonly Sent[] {
  const ranked = ROLES.flatMap((role) => {
    const own = statements.filter((sent) => senders.get(sent) === role);
    const middle = own.findIndex((sent) => sent === point);
    return own.map((sent, i) => ({ sent, tier: sent === point ? 0 : tierOf(sent), distance: Math.abs(i - middle) }));
  });
  ranked.sort((a, b) => a.tier - b.tier || a.distance - b.distance);
  const kept = new Set(ranked.slice(0, MAX_STATEMENTS).map(({ sent }) => sent));
  return statements.filter((sent) => kept.has(sent));
}

function tierOf({ reading, reply }: Sent): number {
  if (reading.verb === 'other' && reply?.error === undefined) return 2;
  return reading.verb === 'select' ? 1 : 0;
}

function markOf(sent: Sent, { hold, scene }: Interrupted): Traced['mark'] {
  if (sent === scene.found) return hold.kind === 'cut' ? 'cut' : 'held';
  return scene.waited.has(sent) ? 'waited' : undefined;
}

function unsentWrites({ hold, scene, profile: { steps }, memory }: Interrupted): readonly Sent[] {
  const later = steps.slice(steps.findIndex((step) => nameOfPoint(step) === nameOfPoint(hold)) + 1);
  const writes = later.filter((step) => isWrite(step) && !memory.ownership.isOfJob({ ...hold, ...step }));
  return writes.filter((step) => isMissing(step, scene)).map(({ sent }) => sent);
}
