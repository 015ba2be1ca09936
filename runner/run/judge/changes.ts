/** What changed at the nodes of an incident and at their leaders. It lists observations, and blames none of them. */
import { groupBy } from '../../../src/history/group-by.js';
import { compactionNote, exitNote } from '../../../src/history/notes.js';
import { groupWords } from '../../analysis/cut-words.js';
import { mayHaveUsedDamage } from '../../analysis/damage.js';
import type { Election } from '../../analysis/elections.js';
import { lastBegun } from '../../analysis/in-order.js';
import { faultsNear, nodesNear, onsetOf, RECENT_NS, startOf } from '../../analysis/incident-faults.js';
import type { Incident } from '../../analysis/incident.js';
import type { FaultSpan } from '../../analysis/spans.js';
import { andList, clip, plural } from '../../shared/text.js';
import { diskErrorsBefore } from './disk-errors.js';
import type { Evidence } from './evidence.js';
import { faultSentence, moment } from './fault-phrase.js';

const MAX_CHANGES = 4;
const MAX_NAME = 40;

/** The sorts of change, the most telling first. */
const SORTS = [
  'damage',
  'fallen term',
  'crash',
  'election',
  'programs',
  'compaction',
  'scene',
  'links',
  'clocks',
  'call',
  'other',
] as const;

interface Change {
  readonly sort: (typeof SORTS)[number];
  /** Of the changes with the same sort and subject, the cause mentions only one. */
  readonly subject?: string | undefined;
  readonly from: number;
  readonly to: number;
  readonly sentence: string;
}

/** A sentence for each of the most telling changes. Destroyed data comes first, and the rest in order of time. */
export function changeSentences(incident: Incident, evidence: Evidence): readonly string[] {
  const changes = changesOf(incident, evidence);
  const rank = ({ sort }: Change): number => (sort === 'damage' ? 0 : 1);
  const told = mostTelling(changes, incident).toSorted((a, b) => rank(a) - rank(b) || a.from - b.from);
  const more = changes.length - told.length;
  const sentences = told.map(({ sentence }) => sentence);
  return more === 0 ? sentences : [...sentences, `The timeline has ${plural(more, 'more change')}.`];
}

/** The elections since an incident began, or since a fault began that was then in force at one of its nodes. */
export function electionsDuring(incident: Incident, evidence: Evidence): readonly Election[] {
  if (evidence.results.nodes.length === 1) return [];
  const faults = faultsNear(incident, evidence).filter(({ harm }) => harm.state !== 'disturbed');
  const since = faults.reduce((earliest, { from }) => Math.min(earliest, from), startOf(incident));
  const firstAnswer = evidence.history.clients.at(0)?.completion?.time ?? 0;
  // The leader with which the load began is no change.
  const isFirst = (election: Election): boolean =>
    election.time < firstAnswer + RECENT_NS &&
    election === incident.elections.find(({ group }) => group === election.group);
  return incident.elections.filter((election) => election.time >= since && !isFirst(election));
}

function changesOf(incident: Incident, evidence: Evidence): readonly Change[] {
  const { sign, at } = incident;
  // The finding of a failure names the faults before it, and that of two claims tells both elections.
  const faults = sign === 'failure' ? [] : faultsNear(incident, evidence);
  const diskErrors = diskErrorsBefore(faults, evidence);
  const elections = electionsDuring(incident, evidence).filter(({ fellFrom }) => sign !== 'claim' || fellFrom);
  const events = [
    ...callChanges(evidence),
    ...compactionChanges(incident, evidence),
    ...exitChanges(incident, evidence),
  ];
  return [
    ...faultChanges([...new Set([...diskErrors, ...faults])], incident, evidence),
    ...decisiveAmong(elections, incident).map((election) => electionChange(election, incident)),
    ...events.filter(({ from, to }) => from < at.time && to >= startOf(incident)),
  ];
}

/** A group loses a write to a later leader. The node that has acknowledged it is named anyway. */
function decisiveAmong(elections: readonly Election[], { group, from, lost }: Incident): readonly Election[] {
  const since = lost?.invoke.time ?? from.time;
  const later = elections.filter(({ time, node }) => time > since && node !== from.node);
  return group !== undefined && later.length > 0 ? later : elections;
}

/** Prefers changes of different sorts, and near the wrong answer. For a loss, the last right answer counts instead. */
function mostTelling(changes: readonly Change[], incident: Incident): readonly Change[] {
  const fall = changes.findLast(({ sort }) => sort === 'fallen term');
  const time = fall?.from ?? (incident.lost === undefined ? incident.at : incident.from).time;
  const distance = ({ from, to }: Change): number => Math.max(0, from - time, time - to);
  const byDistance = changes.toSorted((a, b) => distance(a) - distance(b));
  const nearest = SORTS.flatMap((sort) => byDistance.find((change) => change.sort === sort) ?? []);
  const distinct = [...groupBy(byDistance, ({ sort, subject }) => `${sort} ${subject}`).values()].map(([one]) => one);
  return [...new Set([...nearest, ...distinct])].slice(0, MAX_CHANGES);
}

function faultChanges(faults: readonly FaultSpan[], incident: Incident, evidence: Evidence): readonly Change[] {
  const ofSystem = incident.elections.filter(({ group }) => group === undefined);
  const leaders = ofSystem.map(({ node, time }) => ({ node, from: time }));
  const scenes = evidence.history.spans.faults.filter(({ note }) => note.scene !== undefined);
  const scenesByEnd = groupBy(scenes, ({ to }) => to);
  return faults.flatMap((fault) => {
    if (fault.note.scene !== undefined) return sceneChange(fault, scenesByEnd.get(fault.from)?.[0], incident) ?? [];
    return faultChange(fault, lastBegun(leaders, onsetOf(fault, evidence))?.node, evidence);
  });
}

function faultChange(fault: FaultSpan, leader: string | undefined, evidence: Evidence): Change {
  const { note, harm, to } = fault;
  const from = onsetOf(fault, evidence);
  const sentence = faultSentence(note, { nodes: evidence.results.nodes.length, leader }, evidence.history);
  const subject = `${note.nemesis} ${note.targets.join()}`;
  if (mayHaveUsedDamage(note)) return { sort: 'damage', subject, from, to, sentence };
  const isSlight = harm.part === 'links' && harm.state === 'disturbed';
  return { sort: isSlight ? 'other' : (harm.part ?? 'other'), subject, from, to, sentence };
}

/** Of a steered election, only the scenes count that stopped a node, or in which the incident began or ended. */
function sceneChange(scene: FaultSpan, before: FaultSpan | undefined, incident: Incident): Change | undefined {
  const { note, from, to } = scene;
  const sentence = `At ${moment(from)}, in a steered election, ${note.scene?.text}.`;
  const stopsNode = note.down?.some((node) => before?.note.down?.includes(node) !== true) === true;
  if (stopsNode) return { sort: 'programs', subject: note.down?.join(), from, to, sentence };
  const isDecisive = [incident.from, incident.at].some(({ time }) => from <= time && time < to);
  return isDecisive ? { sort: 'scene', from, to, sentence } : undefined;
}

function electionChange(election: Election, { at }: Incident): Change {
  const { node, time, group, counted, fellFrom } = election;
  const term = clip(election.term, MAX_NAME);
  const office = group === undefined ? 'the leader' : `the leader of ${groupWords(group)}`;
  const span = { from: time, to: time };
  if (fellFrom !== undefined) {
    const fall = `The term fell from ${clip(fellFrom, MAX_NAME)} to ${term}`;
    return { sort: 'fallen term', ...span, sentence: `${fall} when ${node} became ${office} at ${moment(time)}.` };
  }
  const seen = `${counted ? '' : `term ${term}, `}seen at ${moment(time)}`;
  return {
    sort: 'election',
    subject: group,
    ...span,
    sentence: `${node} ${becameWords(at.time - time, office)} (${seen}).`,
  };
}

function becameWords(ageNs: number, office: string): string {
  if (ageNs < 0) return `became ${office} at about the time of that answer`;
  return ageNs < RECENT_NS ? `had just become ${office}` : `became ${office}`;
}

function callChanges({ history }: Evidence): readonly Change[] {
  return history.adminCalls.map(({ name, invoke, completion }) => ({
    sort: 'call',
    from: invoke.time,
    to: completion?.time ?? Infinity,
    sentence: `The administrative call "${name}" began at ${moment(invoke.time)}.`,
  }));
}

function compactionChanges(incident: Incident, { history }: Evidence): readonly Change[] {
  const near = nodesNear(incident);
  return history.notes.flatMap((op) => {
    const nodes = compactionNote(op)?.nodes ?? [];
    if (!nodes.some((node) => near.includes(node) || near.includes(undefined))) return [];
    const logs = nodes.length > 1 ? 'their logs' : 'its log';
    const sentence = `${andList(nodes)} compacted ${logs} at ${moment(op.time)}.`;
    return { sort: 'compaction', from: op.time, to: op.time, sentence };
  });
}

/** The exits that no fault caused, except the one that the incident itself is about. */
function exitChanges({ sign, at }: Incident, { history }: Evidence): readonly Change[] {
  return history.notes.flatMap((op) => {
    const exit = exitNote(op);
    if (exit === undefined || (sign === 'failure' && exit.node === at.node)) return [];
    const sentence = `${exit.node} ${exit.isCrash ? 'crashed' : 'exited'} at ${moment(op.time)} (${exit.how}).`;
    return { sort: 'crash', from: op.time, to: op.time, sentence };
  });
}
