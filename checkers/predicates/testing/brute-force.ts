/**
 * Decides all isolation levels of a small history with range queries, by trying every order of commits.
 *
 * It has no graph and expands no query. At an atomic level, each transaction sees some set of the earlier ones, and its
 * queries are evaluated on the table that this set leaves. At the other levels, each query may see each row in another
 * version. Sets of transactions are bit masks.
 */
import { ISOLATION_LEVELS, type IsolationLevel } from '../../isolation/levels.js';
import { LONE, type Pair, type Range, type Sample, type Txn } from './samples.js';

interface Version {
  readonly id: number;
  readonly bucket: number | null;
  readonly isInsert: boolean;
  readonly by: Txn;
  readonly bit: number;
  readonly place: number;
}

interface Query {
  readonly range: Range;
  readonly rows: readonly Pair[];
  readonly place: number;
}

/** A transaction that is taken to have committed. */
interface Commit {
  readonly txn: Txn;
  readonly bit: number;
  readonly queries: readonly Query[];
  readonly writes: readonly Version[];
}

/** A commit in an order, with the transactions that it saw or depends on. */
interface Placed {
  readonly commit: Commit;
  readonly seen: number;
}

/** One guess at which transactions of unknown outcome committed. `sent` has the versions of all transactions. */
interface World {
  readonly commits: readonly Commit[];
  readonly sent: readonly Version[];
  readonly isTrusted: boolean;
}

/** Returns each set that a commit may have seen if it comes next. None means that it cannot. */
type Rule = (next: Commit, order: readonly Placed[], world: World) => readonly number[];

const isInside = ([from, to]: Range, bucket: number | null): boolean =>
  bucket !== null && from <= bucket && bucket <= to;
const maskOf = (commits: readonly { readonly bit: number }[]): number => commits.reduce((set, { bit }) => set | bit, 0);
const doneIn = (order: readonly Placed[]): number => maskOf(order.map(({ commit }) => commit));
const isWithin = (part: number, whole: number): boolean => (part & ~whole) === 0;
const wasSent = ({ by }: Version, reader: Commit): boolean => by.begins < reader.txn.ends;

export function bruteForce(sample: Sample): Readonly<Record<IsolationLevel, boolean>> {
  const worlds = worldsOf(sample);
  const verdicts = ISOLATION_LEVELS.map((level) => [level, worlds.some((world) => keeps(world, level))]);
  return Object.fromEntries(verdicts) as Record<IsolationLevel, boolean>;
}

function keeps(world: World, level: IsolationLevel): boolean {
  if (level !== 'update-serializable') return hasOrder(world, RULES[level], []);
  const updates = world.commits.filter(({ writes }) => writes.length > 0);
  return world.commits.every((one) =>
    hasOrder({ ...world, commits: [...new Set([...updates, one])] }, RULES.serializable, []),
  );
}

function hasOrder(world: World, rule: Rule, order: readonly Placed[]): boolean {
  const done = doneIn(order);
  const left = world.commits.filter(({ bit }) => (bit & done) === 0);
  const follows = (commit: Commit): boolean =>
    isWithin(overwritten(commit, world), done) &&
    rule(commit, order, world).some((seen) => hasOrder(world, rule, [...order, { commit, seen }]));
  return left.length === 0 || left.some(follows);
}

function worldsOf({ txns, isTrusted }: Sample): readonly World[] {
  const versions = txns.map((txn, at) => versionsOf(txn, 1 << at));
  const hasLoneRow = versions.flat().some(({ id, by }) => id === LONE[0] && by.outcome !== 'fail' && !isDeleter(by));
  const sent = versions.flat().filter(({ id, isInsert }) => id !== LONE[0] || isInsert || hasLoneRow);
  let choices: readonly (readonly Commit[])[] = [[]];
  for (const [at, txn] of txns.entries()) {
    const writes = sent.filter(({ by }) => by === txn);
    const commit = { txn, bit: 1 << at, queries: txn.outcome === 'ok' ? queriesOf(txn) : [], writes };
    const withoutDelete = { ...commit, writes: writes.filter(({ id, isInsert }) => isInsert || id !== LONE[0]) };
    const ways = { ok: [[commit]], fail: [[]], info: [[], [commit], [withoutDelete]] }[txn.outcome];
    choices = choices.flatMap((commits) => ways.map((way) => [...commits, ...way]));
  }
  const hasItsRow = (commits: readonly Commit[]) => (change: Version) =>
    commits.some(({ writes }) => writes.some(({ id, isInsert }) => isInsert && id === change.id));
  return choices
    .filter((commits) => commits.flatMap(({ writes }) => writes).every(hasItsRow(commits)))
    .map((commits) => ({ commits, sent, isTrusted }));
}

function isDeleter({ steps }: Txn): boolean {
  return steps.some(({ f }) => f === 'delete-where');
}

function versionsOf(by: Txn, bit: number): readonly Version[] {
  return by.steps.flatMap((step, place): readonly Version[] => {
    if (step.f === 'write') return [{ ...step, by, bit, place }];
    const mayDelete = step.f === 'delete-where' && (by.outcome !== 'ok' || step.rows.length > 0);
    return mayDelete ? [{ id: LONE[0], bucket: null, isInsert: false, by, bit, place }] : [];
  });
}

function queriesOf({ steps }: Txn): readonly Query[] {
  return steps.flatMap((step, place) => (step.f === 'write' ? [] : [{ ...step, place }]));
}

function committedVersions({ commits }: World): readonly Version[] {
  return commits.flatMap(({ writes }) => writes);
}

/** The transactions that inserted the rows which these writes change. */
function overwritten({ writes }: Pick<Commit, 'writes'>, world: World): number {
  const isChanged = (id: number): boolean => writes.some((write) => !write.isInsert && write.id === id);
  return maskOf(committedVersions(world).filter(({ id, isInsert }) => isInsert && isChanged(id)));
}

// Sessions and real time.

type Precedes = (earlier: Commit, later: Commit, world: World) => boolean;

const NEVER: Precedes = () => false;
const IN_TIME: Precedes = ({ txn: a }, { txn: b }) => a.outcome === 'ok' && a.ends < b.begins;
const IN_SESSION: Precedes = (a, b, world) => IN_TIME(a, b, world) && a.txn.process === b.txn.process;
const BEFORE_UPDATE: Precedes = (a, b, world) => IN_TIME(a, b, world) && b.writes.length > 0;
const ON_ROW: Precedes = (a, b, world) =>
  IN_TIME(a, b, world) && world.sent.some(({ id }) => touches(a, id, world) && touches(b, id, world));

function touches({ writes, queries }: Commit, row: number, { sent }: World): boolean {
  const versions = sent.filter(({ id, by }) => id === row && by.outcome !== 'fail');
  const isQueried = queries.some(({ range }) => versions.some(({ bucket }) => isInside(range, bucket)));
  return isQueried || writes.some(({ id }) => id === row);
}

function predecessors(precedes: Precedes, next: Commit, world: World): number {
  return maskOf(world.commits.filter((other) => precedes(other, next, world)));
}

// The atomic levels.

interface Visibility {
  readonly shape: 'any' | 'transitive' | 'prefix' | 'all';
  readonly seesOverwritten?: boolean;
  readonly precedes?: Precedes;
}

function atomic({ shape, seesOverwritten = false, precedes = NEVER }: Visibility): Rule {
  return (next, order, world) => {
    const initial = world.isTrusted && next.queries.length > 0 ? maskOf(world.commits) & 1 : 0;
    const needed = initial | predecessors(precedes, next, world) | (seesOverwritten ? overwritten(next, world) : 0);
    const sets = setsOf(shape, order).filter((seen) => isWithin(needed, seen) && explains(next, seen, world));
    // Only the sets of a transitive level matter to later transactions.
    return shape === 'transitive' ? sets : sets.slice(0, 1);
  };
}

function setsOf(shape: Visibility['shape'], order: readonly Placed[]): readonly number[] {
  const done = doneIn(order);
  if (shape === 'all') return [done];
  if (shape === 'prefix') return [...order.map((_, length) => doneIn(order.slice(0, length))), done];
  const subsets = Array.from({ length: done + 1 }, (_, set) => set).filter((set) => isWithin(set, done));
  return shape === 'any' ? subsets : subsets.filter((set) => closure(set, order) === set);
}

function closure(set: number, order: readonly Placed[]): number {
  return order.reduce((all, { commit, seen }) => ((set & commit.bit) === 0 ? all : all | seen), set);
}

/** Whether each query returns what the table holds after these commits. No result may need a write sent later. */
function explains(reader: Commit, seen: number, world: World): boolean {
  const others = committedVersions(world).filter(({ bit }) => (bit & seen) !== 0);
  return reader.queries.every(({ range, rows, place }) => {
    const mine = reader.writes.filter((write) => write.place < place);
    const tables = [others, others.filter((version) => wasSent(version, reader))].map((some) => [...some, ...mine]);
    return tables.every((versions) => textOf(select(versions, range)) === textOf(rows));
  });
}

function select(versions: readonly Version[], range: Range): readonly Pair[] {
  const table = new Map<number, number | null>();
  for (const { id, bucket } of versions.toSorted((a, b) => Number(b.isInsert) - Number(a.isInsert)))
    table.set(id, bucket);
  return [...table].filter((row): row is [number, number] => isInside(range, row[1]));
}

function textOf(rows: readonly Pair[]): string {
  return rows.map(String).sort().join(' ');
}

// The levels at which a query need not see one state.

/** What a query saw of one row: a version, or the state before the insert. */
interface Sight {
  readonly id: number;
  readonly version: Version | undefined;
  readonly place: number;
  readonly isReturned: boolean;
}

interface Demands {
  readonly precedes?: Precedes;
  /** After a statement has seen a transaction, later ones must see its writes, or also those on which it depends. */
  readonly view?: 'direct' | 'dependencies';
  /** A row that was returned must not change until the reader commits. */
  readonly locksRows?: boolean;
}

function committedReads({ precedes = NEVER, view, locksRows = false }: Demands): Rule {
  return (next, order, world) => {
    const done = doneIn(order);
    if (!isWithin(predecessors(precedes, next, world), done)) return [];
    if (locksRows && losesRow(next)) return [];
    const newer = ({ id, version }: Sight): number =>
      done & maskOf(committedVersions(world).filter((other) => other.id === id && isNewer(other, version)));
    const sourcesOf = (sights: readonly Sight[]): number => maskOf(sights.flatMap(({ version }) => version ?? []));
    const isAllowed = (sight: Sight, _: number, sights: readonly Sight[]): boolean => {
      const before = ({ place }: { readonly place: number }): boolean => place < sight.place;
      const direct = sourcesOf(sights.filter(before));
      const all = closure(direct | overwritten({ writes: next.writes.filter(before) }, world), order);
      const bound = { direct, dependencies: all, none: 0 }[view ?? 'none'];
      return (newer(sight) & (locksRows && sight.isReturned ? done : bound)) === 0;
    };
    const possible = product(next.queries.flatMap((query) => optionsOf(query, next, world)))
      .filter((sights) => isWithin(sourcesOf(sights), done) && sights.every(isAllowed))
      .map((sights) => closure(sourcesOf(sights) | overwritten(next, world), order));
    return [...new Set(possible)];
  };
}

/** Whether a query lacks a row of its range that an earlier one returned, and that the transaction has left alone. */
function losesRow({ queries, writes }: Commit): boolean {
  return queries.some(({ range, rows, place }) => {
    const earlier = queries.filter((query) => query.place < place).flatMap((query) => query.rows);
    const kept = earlier.filter(([id]) => !writes.some((write) => write.id === id && write.place < place));
    return kept.some(([id, bucket]) => isInside(range, bucket) && !rows.some((row) => row[0] === id));
  });
}

function isNewer(other: Version, version: Version | undefined): boolean {
  return version === undefined || (version.isInsert && !other.isInsert);
}

function product<T>(options: readonly (readonly T[])[]): readonly (readonly T[])[] {
  return options.reduce<readonly (readonly T[])[]>(
    (all, some) => all.flatMap((head) => some.map((one) => [...head, one])),
    [[]],
  );
}

/**
 * For each row that a query concerns, the committed versions that give its result. A query that shows an insert of a
 * transaction has seen all of them, unless it has missed one. A missed row constrains nothing.
 */
function optionsOf({ range, rows, place }: Query, reader: Commit, world: World): readonly (readonly Sight[])[] {
  if (new Set(rows.map(String)).size < rows.length || rows.some(([, bucket]) => !isInside(range, bucket))) return [[]];
  const sent = world.sent.filter((version) => version.by !== reader.txn && wasSent(version, reader));
  const committed = committedVersions(world).filter((version) => sent.includes(version));
  const mine = (id: number) => reader.writes.find((write) => write.id === id && write.place < place);
  const isReturned = (id: number): boolean => rows.some((row) => row[0] === id);
  const isShown = ({ id, bucket }: Version): boolean => rows.some((row) => row[0] === id && row[1] === bucket);
  const inserts = world.sent.filter(({ isInsert, by }) => isInsert && by.outcome !== 'fail' && by !== reader.txn);
  const hasSeen = ({ bit }: Version): boolean =>
    (world.isTrusted && bit === 1) || inserts.some((other) => other.bit === bit && isShown(other));
  const isMissed = (insert: Version): boolean =>
    !isReturned(insert.id) &&
    [insert, ...sent, ...reader.writes.filter((write) => write.place < place)].every(
      ({ id, bucket }) => id !== insert.id || isInside(range, bucket),
    );

  const returned = rows.flatMap(([id, bucket]) => {
    if (mine(id) !== undefined) return mine(id)?.bucket === bucket ? [] : [[]];
    const versions = committed.filter((version) => version.id === id && version.bucket === bucket);
    return [versions.map((version) => ({ id, version, place, isReturned: true }))];
  });
  const lacksMine = reader.writes.some(
    (write) => write.place < place && isInside(range, write.bucket) && !isReturned(write.id),
  );
  const absent = inserts.flatMap((insert) => {
    const { id } = insert;
    const canMatch = world.sent.some(
      (one) => one.id === id && one.by.outcome !== 'fail' && isInside(range, one.bucket),
    );
    if (isReturned(id) || mine(id) !== undefined || !canMatch) return [];
    if (hasSeen(insert) && inserts.some((other) => other.bit === insert.bit && isMissed(other))) return [];
    const outside = committed.filter((version) => version.id === id && !isInside(range, version.bucket));
    const versions = hasSeen(insert) ? outside : [undefined, ...outside];
    return [versions.map((version) => ({ id, version, place, isReturned: false }))];
  });
  return lacksMine ? [[]] : [...returned, ...absent];
}

/** Reads may show anything that was sent. */
function uncommittedReads(precedes: Precedes): Rule {
  return (next, order, world) => {
    const isWritten = ([id, bucket]: Pair): boolean =>
      world.sent.some((version) => version.id === id && version.bucket === bucket && wasSent(version, next));
    const isPossible = next.queries.every(({ rows }) => rows.every(isWritten));
    return isPossible && isWithin(predecessors(precedes, next, world), doneIn(order)) ? [0] : [];
  };
}

const RULES: Readonly<Record<Exclude<IsolationLevel, 'update-serializable'>, Rule>> = {
  'strict-serializable': atomic({ shape: 'all', precedes: IN_TIME }),
  'strong-session-serializable': atomic({ shape: 'all', precedes: IN_SESSION }),
  'serializable+linearizable-keys': atomic({ shape: 'all', precedes: ON_ROW }),
  'serializable+external-reads': atomic({ shape: 'all', precedes: BEFORE_UPDATE }),
  serializable: atomic({ shape: 'all' }),
  'strong-snapshot-isolation': atomic({ shape: 'prefix', seesOverwritten: true, precedes: IN_TIME }),
  'strong-session-snapshot-isolation': atomic({ shape: 'prefix', seesOverwritten: true, precedes: IN_SESSION }),
  'snapshot-isolation': atomic({ shape: 'prefix', seesOverwritten: true }),
  prefix: atomic({ shape: 'prefix' }),
  'parallel-snapshot-isolation': atomic({ shape: 'transitive', seesOverwritten: true, precedes: IN_SESSION }),
  'consistent-view': atomic({ shape: 'transitive', seesOverwritten: true }),
  causal: atomic({ shape: 'transitive', precedes: IN_SESSION }),
  'read-atomic': atomic({ shape: 'any', precedes: IN_SESSION }),
  'repeatable-read': committedReads({ view: 'direct', locksRows: true }),
  'monotonic-view': committedReads({ view: 'dependencies' }),
  'monotonic-atomic-view': committedReads({ view: 'direct' }),
  'cursor-stability': committedReads({}),
  'strong-read-committed': committedReads({ precedes: IN_TIME }),
  'strong-session-read-committed': committedReads({ precedes: IN_SESSION }),
  'read-committed': committedReads({}),
  'strong-read-uncommitted': uncommittedReads(IN_TIME),
  'strong-session-read-uncommitted': uncommittedReads(IN_SESSION),
  'read-uncommitted': uncommittedReads(NEVER),
};
