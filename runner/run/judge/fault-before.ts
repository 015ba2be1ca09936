import type { RecordedFault } from '../../../src/history/faults.js';
import { NS_PER_MS } from '../../../src/time/clock.js';
import type { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { groupIn } from '../../analysis/cut-words.js';
import { leadersOf } from '../../analysis/spans.js';
import { showMs } from '../../shared/text.js';
import type { Plan } from '../../store/schema.js';
import { tiersOf } from '../../store/tiers.js';
import { faultPhrase, groupLeadersAt, uncapitalized } from './fault-phrase.js';
import type { Sighting } from './log-sightings.js';

export const BEFORE_FAULTS = 'This needs no fault: it happened before any was injected.';

type Moment = Pick<Sighting, 'node' | 'event' | 'time'>;

/** Names the last fault before a line or a crash, one that overlapped with it, and the node's own last fault. */
export function faultBefore({ node, event, time }: Moment, plan: Plan, history: AnalyzedHistory): string {
  const { faults } = history;
  if (faults.length === 0) return 'No fault was injected.';
  if (time === undefined) return 'The line has no timestamp, so the fault before it is unknown.';
  const begun = faults.filter((fault) => (event === undefined ? fault.from <= time : fault.startIndex < event));
  const last = begun.at(-1);
  if (last === undefined) return 'The line came before the first fault.';
  const lastAtNode = begun.findLast(({ targets }) => targets.includes(node));
  const overlapping = begun.findLast((fault) => fault !== last && fault !== lastAtNode && fault.undoing >= last.from);
  const sentences = [`The last fault ${beganWords(last, time, plan, history)}`];
  if (overlapping !== undefined)
    sentences.push(`It overlapped with one that ${beganWords(overlapping, time, plan, history)}`);
  if (lastAtNode !== undefined && lastAtNode !== last)
    sentences.push(`The last one at ${node} ${beganWords(lastAtNode, time, plan, history)}`);
  return sentences.join(' ');
}

/** "began about 4.00 s earlier: n1 killed and down for 1.00 s." */
function beganWords(fault: RecordedFault, time: number, plan: Plan, history: AnalyzedHistory): string {
  const start = history.onsetOf(fault);
  const leader = leadersOf(history.spans, groupIn(fault.details)).findLast(({ from }) => from <= start)?.node;
  // A single node is called by its name, not "all nodes".
  const nodes = plan.nodes > 1 ? plan.nodes : Infinity;
  const length = Number.isFinite(fault.undoing) ? ` for ${showMs((fault.undoing - fault.from) / NS_PER_MS)}` : '';
  const setting = { nodes, tiers: tiersOf(plan), leader, groupLeaders: groupLeadersAt(fault, history) };
  const phrase = uncapitalized(faultPhrase(fault, setting, length), setting.tiers);
  return `began about ${showMs(Math.max(0, time - start) / NS_PER_MS)} earlier: ${phrase}.`;
}
