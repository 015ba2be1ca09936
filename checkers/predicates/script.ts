/**
 * Rebuilds a violation as statements that a person can paste into a terminal for each transaction. Its table has only
 * the rows that matter, so with `FOR UPDATE`, a session may wait for a lock that it did not meet in the run.
 */
import { answeredBy, INITIAL, type AnomalyTurn } from '../../src/internal.js';
import { MARK } from '../isolation/steps.js';
import type { Row } from './rows.js';
import type { QueryScene } from './scene.js';
import { sqlOf, TABLE } from './sql.js';
import { isQuery, type Query, type Statement } from './statements.js';

const MAX_TRANSACTIONS = 3;
const ANY_BEGIN = 'BEGIN; -- at the isolation level that was tested';

export interface Script {
  readonly turns: readonly AnomalyTurn[];
  /** How hard it is to follow, for choosing among examples. */
  readonly effort: number;
}

/** A statement of the script, or a commit. */
interface Line {
  readonly txn: number;
  readonly statement?: Statement;
  /** The reads of the script's rows. */
  readonly reads: readonly number[];
}

/** The lines of each transaction, of which the last is its commit. */
type Sessions = ReadonlyMap<number, readonly Line[]>;

/** For a query, the line before which the commits that it saw must come, and the one that the others must follow. */
type Timing = (query: Line, session: readonly Line[]) => { readonly seenBy: Line; readonly missedAt: Line };

/** The first timing holds whether or not the database reads from a snapshot. The others are for one case each. */
const TIMINGS: readonly Timing[] = [
  (query, session) => ({ seenBy: session[0]!, missedAt: query }),
  (query) => ({ seenBy: query, missedAt: query }),
  (query, session) => {
    const moment = query.statement?.f === 'select' ? session.find(takesSnapshot)! : query;
    return { seenBy: moment, missedAt: moment };
  },
];

/**
 * Returns the script of a violation, on a new table with only the rows that it concerns. There is none if the violation
 * needs more than an order of statements, such as a race within one. `begin` starts a transaction.
 */
export function scriptOf(s: QueryScene, begin = ANY_BEGIN): Script | undefined {
  const { cycle } = s.scene;
  const txns = [...new Set(cycle.map(({ from }) => from))];
  if (txns.length === 0 || txns.length > MAX_TRANSACTIONS) return undefined;
  if (cycle.some(({ why }) => why !== 'wr' && why !== 'rw')) return undefined;
  const rows = [...new Set(cycle.map(({ fromStep = 0 }) => s.row(fromStep)))];
  const sessions: Sessions = new Map(txns.map((txn) => [txn, linesOf(s, txn, rows)]));
  const lines = [...sessions.values()].flat();
  if (!rows.every(hasNumber) || !lines.every((line) => isExplained(s, line, sessions))) return undefined;
  const order = TIMINGS.map((timing) => orderOf(s, sessions, timing)).find((each) => each !== undefined);
  return order && { turns: turnsOf(s, order, setupOf(rows, sessions, lines), begin), effort: effortOf(order) };
}

/** A script is easiest if it is short, uses the index, and lets no session run while another may hold locks. */
function effortOf(order: readonly Line[]): number {
  const efforts = order.map(({ txn, statement }, i) => {
    if (statement === undefined) return 0;
    const commit = order.findLastIndex((line) => line.txn === txn);
    const isHeld = statement.f !== 'select' && order.slice(i, commit).some((line) => line.txn !== txn);
    const hasPath = isQuery(statement) && (statement.predicate.path ?? 'index') !== 'index';
    return 2 + Number(hasPath) + (isHeld ? 10 : 0);
  });
  return efforts.reduce((sum, effort) => sum + effort, 0);
}

function hasNumber({ id }: Row): boolean {
  return typeof id === 'number' && id > 0;
}

/** In InnoDB, the first query without a lock does, and so does the one that follows an update by a predicate. */
function takesSnapshot({ statement }: Line): boolean {
  return statement?.f === 'select' || statement?.f === 'update-where';
}

/**
 * The statements on the cycle, and the transaction's other writes to the script's rows. Among queries that lock, an
 * earlier query can change what a later one sees, so those are kept too.
 */
function linesOf(s: QueryScene, txn: number, rows: readonly Row[]): readonly Line[] {
  const { firstStep, isWrite, queries } = s.expansion;
  const statements = s.expansion.rows.statements[txn]!;
  const steps = Array.from({ length: firstStep[txn + 1]! - firstStep[txn]! }, (_, i) => firstStep[txn]! + i);
  const shown = s.places(txn);
  const lastQuery = Math.max(...shown.filter((place) => isQuery(statements[place]!)));
  const locks = statements.slice(0, lastQuery + 1).some((statement) => isQuery(statement) && statement.f !== 'select');
  const lines = statements.flatMap((statement, place) => {
    const onRows = steps.filter((step) => queries.place[step] === place && rows.includes(s.row(step)));
    const isContext = locks && place < lastQuery && isQuery(statement);
    const isNeeded = shown.includes(place) || isContext || onRows.some((step) => isWrite[step] === 1);
    return isNeeded ? [{ txn, statement, reads: onRows.filter((step) => isWrite[step] === 0) }] : [];
  });
  return [...lines, { txn, reads: [] }];
}

/** Whether the script has all that a line saw: the writes of its transactions, and the rows of its setup. */
function isExplained(s: QueryScene, { statement, reads }: Line, sessions: Sessions): boolean {
  if (statement !== undefined && isQuery(statement) && typeof statement.predicate.id === 'string') return false;
  return reads.every((read) => {
    const mark = s.expansion.queries.mark[read];
    const { insert } = s.row(read);
    const seen = s.write(read);
    if (mark !== MARK.plain && mark !== MARK.absent) return false;
    if (seen === undefined) return insert !== undefined && sessions.has(insert.txn);
    return seen === insert || sessions.has(seen.txn);
  });
}

/** Orders the lines so that each query follows the commits that it saw, and precedes those that it missed. */
function orderOf(s: QueryScene, sessions: Sessions, timing: Timing): readonly Line[] | undefined {
  const waits = waitsOf(s, sessions, timing);
  const order: Line[] = [];
  const isFree = (line: Line): boolean => waits.every(([first, then]) => then !== line || order.includes(first));
  for (;;) {
    const rests = [...sessions.values()].map((lines) => lines.filter((line) => !order.includes(line)));
    const open = rests.filter((rest) => rest.length > 0);
    if (open.length === 0) return order;
    const movable = open.filter(([line]) => isFree(line!));
    // A write that is not yet committed could block another session, so writes come as late as possible.
    const finishing = movable.find((rest) => rest.every(isFree));
    const next = movable.find(([line]) => line!.statement?.f === 'select') ?? movable[0];
    if (next === undefined) return undefined;
    order.push(...(finishing ?? next.slice(0, 1)));
  }
}

/** The pairs of lines of which the first must come before the second. */
function waitsOf(s: QueryScene, sessions: Sessions, timing: Timing): readonly (readonly [Line, Line])[] {
  const waits: (readonly [Line, Line])[] = [];
  for (const session of sessions.values()) {
    for (const query of session.filter(({ reads }) => reads.length > 0)) {
      const { seenBy, missedAt } = timing(query, session);
      for (const read of query.reads) {
        const { insert, change } = s.row(read);
        const versions = [INITIAL, insert?.version, change?.version];
        for (const write of [insert, change]) {
          const commit = write === undefined || write.txn === query.txn ? undefined : sessions.get(write.txn)?.at(-1);
          const isSeen = versions.indexOf(write?.version) <= versions.indexOf(s.expansion.value[read]);
          if (commit !== undefined) waits.push(isSeen ? [commit, seenBy] : [missedAt, commit]);
        }
      }
    }
  }
  return waits;
}

function setupOf(rows: readonly Row[], sessions: Sessions, lines: readonly Line[]): readonly string[] {
  const hasMark = lines.some(({ statement }) => statement?.f === 'update-where');
  const existing = rows.flatMap(({ id, insert }) =>
    insert === undefined || sessions.has(insert.txn) ? [] : [`(${id}, ${insert.bucket})`],
  );
  const idType = rows.some(({ id }) => Number(id) >= 2 ** 31) ? 'BIGINT' : 'INT';
  return [
    `CREATE TABLE ${TABLE} (id ${idType} PRIMARY KEY, bucket INT${hasMark ? ', mark INT' : ''});`,
    `CREATE INDEX ${TABLE}_bucket ON ${TABLE} (bucket);`,
    ...(existing.length === 0 ? [] : [`INSERT INTO ${TABLE} (id, bucket) VALUES ${existing.join(', ')};`]),
  ];
}

function turnsOf(s: QueryScene, order: readonly Line[], setup: readonly string[], begin: string): AnomalyTurn[] {
  const txns = [...new Set(order.map(({ txn }) => txn))];
  const nodes = new Map(txns.map((txn) => [txn, answeredBy(s.expansion.operation(txn))]));
  const hasSeveralNodes = new Set(nodes.values()).size > 1;
  const turns: { session: string; lines: string[] }[] = [];
  for (const [i, line] of order.entries()) {
    const { txn } = line;
    const session = `${s.scene.name(txn)}${hasSeveralNodes ? ` at ${nodes.get(txn)}` : ''}`;
    if (order[i - 1]?.txn !== txn) turns.push({ session, lines: i === 0 ? [...setup] : [] });
    const isFirst = order.findIndex((other) => other.txn === txn) === i;
    turns.at(-1)!.lines.push(...(isFirst ? [begin] : []), ...textOf(s, line, i + 1));
  }
  return turns;
}

function textOf(s: QueryScene, { statement, reads }: Line, number: number): readonly string[] {
  if (statement === undefined) return ['COMMIT;'];
  const sql = sqlOf(statement, number);
  return isQuery(statement) ? sql.with(-1, `${sql.at(-1)} -- ${resultOf(s, statement, reads)}`) : sql;
}

/** What a query returned of the script's rows. */
function resultOf(s: QueryScene, { f }: Query, reads: readonly number[]): string {
  const found = reads
    .filter((read) => !s.isAbsent(read))
    .map((read) => `(${s.row(read).id}, ${s.write(read)!.bucket})`);
  if (f === 'delete-where') return `deletes ${found.length === 0 ? 'nothing' : '1 row'}`;
  return `returns ${found.length === 0 ? 'nothing' : found.join(', ')}`;
}
