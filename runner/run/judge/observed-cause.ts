/** Tells what the run saw around a finding: the last right answer, what changed, and whether the value came back. */
import { callText } from '../../../src/history/call-text.js';
import { changesData, hasSteps, isAddition } from '../../../src/history/changes.js';
import { isSameOperation, type Operation } from '../../../src/history/op.js';
import { firstPosition, type OperationList } from '../../../src/history/operation-list.js';
import { NS_PER_MS, NS_PER_S } from '../../../src/time/clock.js';
import { groupWords } from '../../analysis/cut-words.js';
import { leadingIncident, placeOf, type Incident, type Place } from '../../analysis/incident.js';
import { precedes, type Miss } from '../../analysis/lost-write.js';
import { leaderAt, stateUnder, type FaultSpan, type NodeState } from '../../analysis/spans.js';
import { defined } from '../../shared/defined.js';
import { clip, formatDuration, showValue } from '../../shared/text.js';
import { changeSentences, electionsDuring } from './changes.js';
import type { Diagnosis, Evidence, Violation } from './evidence.js';
import { moment } from './fault-phrase.js';
import { oldLeaderSentence } from './old-leader.js';

const MAX_VALUE = 30;
const CATCH_UP_NS = 5 * NS_PER_S;
const AWAY: Partial<Record<NodeState, string>> = { killed: 'down', paused: 'paused', 'cut off': 'cut off' };
const STORE_THE_TERM = 'Check that a node stores its term and its vote, and reads both back when it starts.';

export function observedCause(violation: Violation): Partial<Diagnosis> | undefined {
  const { results, history, lead } = violation;
  const incident = leadingIncident(results, history);
  if (incident === undefined) return undefined;
  const { sign, wrong, miss } = incident;
  const ofKey = history.onKey(wrong?.invoke.key);
  const changes = changeSentences(incident, violation);
  const elections = electionsDuring(incident, violation);
  const sentences = [
    ...changes,
    changes.length === 0 && calmSentence(incident, violation),
    elections.length === 0 && leaderSentence(incident, violation),
    oldLeaderSentence(incident, history),
    lead.kind === 'double-grant' && refusalSentence(incident, ofKey),
    miss ? fateSentence(miss) : wrong && totalSentence(wrong, ofKey),
  ].filter(Boolean);
  if (sentences.length === 0) return undefined;
  if (sign === 'answer') sentences.unshift(answersSentence(incident));
  const hasTermFallen = sign === 'claim' && elections.some(({ fellFrom }) => fellFrom !== undefined);
  const advice = hasTermFallen ? STORE_THE_TERM : undefined;
  return { cause: sentences.join(' '), ...defined({ advice }) };
}

function answersSentence(incident: Incident): string {
  const { from, at, miss, lost, proof } = incident;
  const first = firstWords(incident);
  const second = at.node ?? 'the system';
  if (miss !== undefined) {
    const verb = isSameOperation(miss.lastRight, miss.write) ? 'acknowledged' : 'still had';
    const wrong = `${at.node === from.node ? '' : `${second} `}answered ${lackWords(miss)} at ${moment(at.time)}`;
    return `${first} ${verb} ${valueWords(miss)} at ${moment(from.time)}, and ${wrong}.`;
  }
  if (lost !== undefined) return `${first} acknowledged ${callWords(lost)} at ${moment(from.time)}.`;
  if (proof.length === 1) return `That answer came from ${second} at ${moment(at.time)}.`;
  return `The operations of this finding began at ${moment(from.time)}, and ${second} answered at ${moment(at.time)}.`;
}

/** The node of the last right answer, with its office if it led the group that holds the key. */
function firstWords({ from, lost, elections, group }: Incident): string {
  const { node } = from;
  if (node === undefined) return 'The system';
  const time = lost?.invoke.time ?? from.time;
  const leader = elections.findLast((election) => election.time <= time)?.node;
  return group !== undefined && leader === node ? `${node}, the leader of ${groupWords(group)},` : node;
}

/** A node that has forgotten everything has another bug than one that lacks a single value. */
function lackWords({ lastRight, firstWrong }: Miss): string {
  const before = lastRight.completion?.value;
  const after = firstWrong.completion?.value;
  const hasLostAll = Array.isArray(before) && before.length > 1 && Array.isArray(after) && after.length === 0;
  return hasLostAll ? 'with no elements at all' : 'without it';
}

function valueWords({ write, name, value }: Miss): string {
  if ((value ?? null) === null) return `the ${callWords(write)}`;
  const shown = showValue(value, MAX_VALUE);
  return hasSteps(write.invoke) ? `${shown} in ${clip(String(name), MAX_VALUE)}` : shown;
}

function callWords({ invoke }: Operation): string {
  return callText({ invoke }, MAX_VALUE);
}

/** Other causes say so if a finding may need no fault at all. */
function calmSentence({ sign, at, elections, lost, miss }: Incident, evidence: Evidence): string | undefined {
  const { history, faultFree } = evidence;
  if (sign === 'failure' || history.faults.length === 0 || faultFree !== undefined) return undefined;
  // The proof of such a loss does not show when it happened.
  if (lost !== undefined && miss === undefined) return undefined;
  const hasOtherLeader = elections.length > 0 && elections.at(-1)?.node !== at.node;
  const where = `${at.node ?? 'any node'}${hasOtherLeader ? ' or at the leader' : ''}`;
  const calm = `No change was seen at ${where} in that time.`;
  const earlier = recentFaultAt(at, evidence);
  return earlier === undefined ? calm : `${calm} ${earlier}`;
}

/** A node may still be catching up after a fault that has ended. */
function recentFaultAt({ node, time }: Place, { history, results }: Evidence): string | undefined {
  if (node === undefined) return undefined;
  const all = results.nodes.map(({ name }) => name);
  const isRecent = ({ to }: FaultSpan): boolean => to <= time && time - to <= CATCH_UP_NS;
  const absenceIn = (fault: FaultSpan): string | undefined => {
    const state = stateUnder(fault, node, all);
    return state && AWAY[state];
  };
  const fault = history.spans.faults.findLast((each) => isRecent(each) && absenceIn(each) !== undefined);
  if (fault === undefined) return undefined;
  return `Shortly before, ${node} had been ${absenceIn(fault)} from ${moment(fault.from)} to ${moment(fault.to)}.`;
}

function leaderSentence({ sign, at }: Incident, { history, results }: Evidence): string | undefined {
  if (sign === 'claim' || results.nodes.length === 1) return undefined;
  const leader = leaderAt(history.spans.leaders, at.time);
  return leader && `${leader.node} had been the leader since ${moment(leader.from)}.`;
}

/** Mentions a call of the lock's holder that had failed before the second grant. */
function refusalSentence({ proof, wrong, at }: Incident, ofKey: OperationList): string | undefined {
  const grant = proof.find((operation) => operation !== wrong);
  if (grant === undefined || grant.invoke.value === null) return undefined;
  const ofHolder = ofKey.filter((call) => call.invoke.value === grant.invoke.value && precedes(grant, call));
  const refused = ofHolder.findLast(({ completion }) => completion?.type === 'fail' && completion.time < at.time);
  const error = refused?.completion?.error;
  if (refused === undefined || error === undefined) return undefined;
  const failure = `failed with "${clip(error.code, MAX_VALUE)}" at ${moment(placeOf(refused).time)}`;
  return `The holder's ${refused.invoke.f} had already ${failure}.`;
}

function fateSentence({ fate, firstWrong }: Miss): string {
  if (fate.is === 'unseen' && !fate.wasRead) return 'No later read shows whether the value is lost.';
  if (!('by' in fate)) return 'No later read returned the value.';
  const place = placeOf(fate.by);
  const later = laterWords(place, firstWrong);
  if (fate.is === 'back') return `The value was back ${fate.isNextRead ? 'at the next read, ' : ''}${later}.`;
  const found = `${place.node ?? 'The system'} returned ${fate.is === 'elsewhere' ? 'the' : 'a newer'} value ${later}`;
  if (fate.stillWrong !== undefined) return `${found}, but ${stillWrongWords(fate.stillWrong, firstWrong)}.`;
  if (fate.is === 'elsewhere') return `${found}.`;
  return `A newer value was read ${later}, so the run does not show whether this one would have come back.`;
}

function stillWrongWords(last: Operation, firstWrong: Operation): string {
  const place = placeOf(last);
  return `${place.node ?? 'the system'} was still behind at its last read, ${laterWords(place, firstWrong)}`;
}

/** For a counter that returned less than its acknowledged additions. */
function totalSentence(wrong: Operation, ofKey: OperationList): string | undefined {
  if (typeof wrong.completion?.value !== 'number') return undefined;
  const keepsGrowing = ({ invoke }: Operation): boolean =>
    !changesData(invoke) || (isAddition(invoke) && Number(invoke.value) >= 0);
  if (!ofKey.every(keepsGrowing)) return undefined;
  const dueFor = dueTotals(ofKey);
  const isTooLow = (read: Operation): boolean => Number(read.completion?.value) < dueFor(read);
  const isRead = ({ invoke, completion }: Operation): boolean => !changesData(invoke) && completion?.type === 'ok';
  const isLaterThere = (read: Operation): boolean =>
    precedes(wrong, read) && placeOf(read).node === placeOf(wrong).node;
  const later = ofKey.filter((operation) => isRead(operation) && isLaterThere(operation));
  const last = later.at(-1);
  if (last === undefined || !isTooLow(wrong)) return undefined;
  if (isTooLow(last)) return `The total was still too low ${laterWords(placeOf(last), wrong)}.`;
  const back = later.find((read) => !isTooLow(read)) ?? last;
  return `The total was high enough again ${laterWords(placeOf(back), wrong)}.`;
}

/** Returns a function that sums the additions to a counter that had been acknowledged before a read began. */
function dueTotals(ofKey: OperationList): (read: Operation) => number {
  const additions: { readonly end: number; readonly amount: number }[] = [];
  for (const { invoke, completion } of ofKey) {
    if (completion?.type === 'ok' && changesData(invoke))
      additions.push({ end: completion.index, amount: Number(invoke.value) });
  }
  additions.sort((a, b) => a.end - b.end);
  let sum = 0;
  const totals = Float64Array.from(additions, ({ amount }) => (sum += amount));
  return ({ invoke }) => {
    const count = firstPosition(additions.length, (position) => (additions[position]?.end as number) > invoke.index);
    return totals[count - 1] ?? 0;
  };
}

function laterWords({ time }: Place, wrong: Operation): string {
  return `${formatDuration(Math.ceil((time - placeOf(wrong).time) / NS_PER_MS))} later`;
}
