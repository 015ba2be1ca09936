/** Tells what went wrong in a violation, in sentences about queries and rows. */
import { INITIAL, showCount, type AnomalyEdge } from '../../src/internal.js';
import type { Dependency } from '../isolation/decision.js';
import { reasonOf } from '../isolation/explain-edge.js';
import { circleOf, type Story } from '../isolation/explain-story.js';
import { UNNAMED_ROW } from './expand.js';
import type { QueryScene } from './scene.js';
import { isQuery, type Query } from './statements.js';
import { INIT } from './transactions.js';

export function storyOf(s: QueryScene): Story {
  const { kind, steps, cycle } = s.scene.violation;
  const [read = 0, other] = steps;
  switch (kind) {
    case 'foreign-row':
      return foreignRow(s, read);
    case 'duplicate-row':
      return aboutQuery(s, read, `found ${s.rowName(read)} twice.`, other === undefined ? '' : twiceBecause(s));
    case 'missed-row':
      return missedRow(s, read, other ?? 0);
    case 'aborted-read':
      return abortedRead(s, read, other ?? 0);
    case 'future-read':
      return aboutQuery(s, read, `${s.sight(read)} before its own transaction put it there.`);
    case 'phantom':
    case 'internal':
      if (cycle.length > 0) return changedResult(s, read, other ?? 0);
      return aboutQuery(s, read, `${s.sight(read)}, although its own transaction had ${s.deed(other ?? 0, 'it')}.`);
    default:
      return cycleStory(s);
  }
}

/** A story that begins with a query. `more` follows only in the message. */
function aboutQuery(s: QueryScene, read: number, end: string, more = ''): Story {
  const message = `${s.scene.who(read)}'s ${s.query(read)} ${end} ${more}`.trim();
  return { brief: `${s.query(read)} ${end}`, terse: `a query ${end}`, message };
}

function foreignRow(s: QueryScene, read: number): Story {
  const { result } = s.statement(read) as Query;
  if (typeof result === 'number' && s.row(read).id === UNNAMED_ROW)
    return aboutQuery(s, read, 'deleted more rows than were ever in that range.');
  const why = s.write(read) === undefined ? 'where no transaction had put it' : 'which does not meet that condition';
  return aboutQuery(s, read, `${s.sight(read)}, ${why}.`);
}

function twiceBecause(s: QueryScene): string {
  const move = s.scene.cycle.find(({ why }) => why === 'wr')?.fromStep ?? 0;
  return `It met the row both before and after ${s.scene.who(move)} ${s.deed(move, 'it')}.`;
}

/** `latest` is the last write to the row that the query may have seen. */
function missedRow(s: QueryScene, read: number, latest: number): Story {
  if (s.isInsert(latest)) {
    const isInitial = s.expansion.operation(s.scene.row(latest)).invoke.f === INIT;
    const why = isInitial
      ? 'every query must see the rows of init'
      : 'the query did see the transaction that inserted it';
    const more = `Nothing had removed the row, and ${why}.`;
    return aboutQuery(s, read, `did not find ${s.rowName(read)}, which was in that range.`, more);
  }
  const more =
    `${s.scene.who(latest)} ${s.deed(latest, 'it')}, and the row meets the condition both before and after that. ` +
    'A scan misses a row that moves to a place that the scan has already passed.';
  return aboutQuery(s, read, `did not find ${s.rowName(read)}, which only moved within that range.`, more);
}

function abortedRead(s: QueryScene, read: number, write: number): Story {
  const more = `That was ${s.scene.who(write)}.`;
  if (!isQuery(s.statement(read))) {
    const end = `changed ${s.rowName(read)}, but the transaction that inserted it failed.`;
    return { brief: `a transaction ${end}`, message: `${s.scene.who(read)} ${end} ${more}` };
  }
  return aboutQuery(s, read, `${s.sight(read)}, but the transaction that ${s.deed(write, 'it')} failed.`, more);
}

/** Two queries of one transaction disagree on a row. */
function changedResult(s: QueryScene, first: number, second: number): Story {
  const write = s.scene.cycle.find(({ why }) => why === 'wr')?.fromStep ?? 0;
  const reader = s.scene.who(first);
  const verdict = (read: number): string => (s.isAbsent(read) ? 'did not' : 'did');
  const isFlip = s.isAbsent(first) !== s.isAbsent(second);
  const before = isFlip ? `${s.isAbsent(first) ? 'did not find' : 'found'} ${s.rowName(first)}` : s.sight(first);
  const after = isFlip ? verdict(second) : s.sight(second);
  return {
    brief: `in one transaction, ${s.query(first)} ${before}, but ${repeated(s, first, second)} ${after}.`,
    terse: isFlip
      ? `a query ${before}, but a later one of the same transaction ${after}.`
      : `two queries of one transaction disagree on the bucket of ${s.rowName(first)}.`,
    message:
      `${reader}'s ${s.query(first)} ${s.sight(first)}, but its later ${s.query(second)} ${s.sight(second)}. ` +
      `${s.scene.who(write)} ${s.deed(write, 'that row')}, and only one of the two queries shows it.`,
  };
}

function repeated(s: QueryScene, first: number, second: number): string {
  if (s.query(first) === s.query(second)) return 'its repetition';
  return s.query(second) === `${s.query(first)} FOR UPDATE` ? 'the same with FOR UPDATE' : s.query(second);
}

function cycleStory(s: QueryScene): Story {
  const { cycle } = s.scene;
  const misses = cycle.filter(({ why }) => why === 'rw');
  if (misses.length === 1) return missedWrite(s, misses[0]!);
  if (misses.length === 2 && cycle.length === 2) return writeSkew(s);
  const names = [...new Set(cycle.map(({ from }) => s.scene.name(from)))];
  return {
    brief: `no order of ${showCount(names.length)} transactions explains the results of their queries.`,
    message: circleOf(names),
  };
}

function writeSkew(s: QueryScene): Story {
  const [one, other] = s.scene.cycle.map(({ from, fromStep = 0 }, i) => {
    const write = s.scene.cycle.at(i - 1)?.toStep ?? 0;
    return `${s.scene.name(from)} ran ${s.query(fromStep)} and ${s.deed(write)}`;
  });
  return {
    brief: "two transactions each changed what the other's query should find, and both committed.",
    message:
      `${one}, while ${other}, and both committed. Whichever ran second should have seen the write of the first. ` +
      'This can break a rule that an application checks with a query before it writes.',
  };
}

/** A cycle in which one query missed the write of a transaction that must come before its own. */
function missedWrite(s: QueryScene, miss: Dependency): Story {
  const { cycle } = s.scene;
  const { fromStep: read = 0, toStep: write = 0 } = miss;
  const { why, from, fromStep = 0 } = cycle.at(cycle.indexOf(miss) - 1)!;
  const tails = {
    wr: () => `but its transaction saw the same writer's ${s.deedName(fromStep)}`,
    ww: () => 'but its transaction changed a row of the same writer',
    so: () => 'which its own session had made',
    rt: () => 'which was acknowledged before it began',
  };
  const tail = from === miss.to && why !== 'rw' ? tails[why]() : 'although it must come after that writer';
  const missed = `missed the ${s.deedName(write)}, ${tail}.`;
  return {
    brief: `${s.query(read)} ${missed}`,
    terse: `a query ${missed}`,
    message: `${s.scene.who(read)}'s ${s.query(read)} missed ${s.scene.who(write)}'s ${s.deedName(write)}, ${tail}.`,
  };
}

export function edgeOf(s: QueryScene, dependency: Dependency): AnomalyEdge {
  const { from, to, why, fromStep, toStep } = dependency;
  const ends = { from: s.scene.event(from), to: s.scene.event(to), label: why };
  if (fromStep === undefined || toStep === undefined) return { ...ends, reason: reasonOf(s.scene, dependency) };
  const reason = reasonBetween(s, why, fromStep, toStep);
  return { ...ends, reason, fromStep: s.position(fromStep), toStep: s.position(toStep) };
}

/** A clause that completes "T1 must come before T2: ". */
function reasonBetween(s: QueryScene, why: Dependency['why'], fromStep: number, toStep: number): string {
  const earlier = s.scene.who(fromStep);
  const later = s.scene.who(toStep);
  if (why === 'ww') return `${earlier} inserted ${s.rowName(fromStep)}, and ${later} ${s.deed(toStep, 'it')}`;
  if (why === 'wr') {
    if (s.isAbsent(toStep) && s.isInsert(fromStep)) return `${later} saw the rows that ${earlier} inserted`;
    return `${earlier} ${s.deed(fromStep)}, and ${later} ${s.isAbsent(toStep) ? 'no longer found' : 'found'} it`;
  }
  const isBeforeInsert = s.expansion.value[fromStep] === INITIAL && !s.isInsert(toStep);
  if (isBeforeInsert)
    return `${earlier} ran before ${s.rowName(fromStep)} existed, and ${later} ${s.deed(toStep, 'it')}`;
  return `${earlier} ${s.isAbsent(fromStep) ? '' : 'still '}${s.sight(fromStep)}, but ${later} ${s.deed(toStep, 'it')}`;
}
