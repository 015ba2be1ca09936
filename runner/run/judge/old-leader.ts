/** Tells that a node of an incident went on leading after another had taken over. */
import { severalLeadersNote } from '../../../src/history/notes.js';
import { compareTerms } from '../../../src/history/terms.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { groupWords } from '../../analysis/cut-words.js';
import { lastBegun } from '../../analysis/in-order.js';
import { placeOf, POLL_NS, type Incident, type Place } from '../../analysis/incident.js';
import type { RoleSpan } from '../../analysis/roles.js';
import { leadersOf, type LeaderSpan } from '../../analysis/spans.js';
import { moment } from './fault-phrase.js';

/** It is about the node that gave the wrong answer, or that acknowledged the lost write. */
export function oldLeaderSentence({ sign, at, lost }: Incident, history: AnalyzedHistory): string | undefined {
  // If several nodes lead from the start, each may have a shard of its own.
  if (sign !== 'answer' || history.notes.some((op) => severalLeadersNote(op) !== undefined)) return undefined;
  const office = officeAt(lost === undefined ? at : placeOf(lost), history);
  const successor = office && successorOf(office, history);
  if (office === undefined || successor === undefined || successor.from > at.time + POLL_NS) return undefined;
  const leader = office.group === undefined ? 'the leader' : `the leader of ${groupWords(office.group)}`;
  // Only a node's own status shows what it took itself for.
  const verb = office.listed === true ? 'was still reported as' : 'still took itself for';
  return `${office.node} ${verb} ${leader} at ${moment(office.to)}, after ${successor.node} had taken over.`;
}

/** The span in which a node was seen to lead both before and after a time. */
function officeAt({ node, time }: Place, history: AnalyzedHistory): RoleSpan | undefined {
  const span = node === undefined ? undefined : lastBegun(history.roles.get(node) ?? [], time);
  return span?.leads === true && time <= span.to ? span : undefined;
}

/** The newer leader that took over from a node before that was last seen to lead. */
function successorOf({ node, group, term, to }: RoleSpan, { spans }: AnalyzedHistory): LeaderSpan | undefined {
  const leaders = leadersOf(spans, group).filter(({ from }) => from < to);
  const own = leaders.findLastIndex((leader) => leader.node === node);
  const successor = own < 0 ? undefined : leaders[own + 1];
  // With a newer term, the node has been elected again, and the monitor has yet to note that.
  const isNewer = successor !== undefined && (term === undefined || compareTerms(term, successor.term) < 0);
  return isNewer ? successor : undefined;
}
