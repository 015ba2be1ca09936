/** A user's own store may never have promised that reads see the latest writes. */
import { KEY_CAME_BACK, LATE_DELETE } from '../../../src/history/shaped-keys.js';
import type { History } from '../../../src/history/history.js';
import type { CheckContext, Checker } from '../../../src/plugin/checker.js';
import { leadingIncident, type Incident } from '../../analysis/incident.js';
import { judge, workloads } from '../../registry/built-ins.js';
import { promisesOf } from '../../registry/models.js';
import { plannedCheckers } from '../../registry/promised.js';
import { EVENTUAL, keptByRegisters, promiseInWords } from '../../registry/promises.js';
import type { Plan } from '../../store/schema.js';
import type { TargetTraits } from '../target-traits.js';
import type { Violation } from './evidence.js';

const STALE: readonly string[] = ['stale-read', 'stale-cas', LATE_DELETE];
const LASTING: readonly string[] = [KEY_CAME_BACK, 'replicas-disagree'];

/** Names a promise that allows the stale reads of a run, if they are all that is wrong with it. */
export function lagAdvice(violation: Violation): string | undefined {
  // The weaker promises were checked without the deleted keys and the nodes' own copies.
  if (violation.findings.some(({ kind }) => LASTING.includes(kind))) return undefined;
  if (violation.onlyLags === true) return offer(EVENTUAL, 'All nodes caught up later');
  const kept = keptDespiteStaleReads(violation);
  return kept && offer(kept, `This run keeps ${promiseInWords(kept)}`);
}

function offer(promise: string, evidence: string): string {
  const step = `if the system allows stale reads, use --promise ${promise}`;
  return `faultline checks for linearizability by default. ${evidence}, so ${step}.`;
}

function keptDespiteStaleReads({ plan, traits, results, history, findings, lead }: Violation): string | undefined {
  if (!findings.every(({ kind }) => STALE.includes(kind))) return undefined;
  const checker = results.checkers.find(({ anomalies }) => anomalies.includes(lead));
  const kept = keptByRegisters(checker?.details);
  if (kept === undefined || checkersIfPromised(plan, traits, kept).length === 0) return undefined;
  const incident = leadingIncident(results, history);
  return incident !== undefined && mayBeLasting(incident) ? undefined : kept;
}

/** The promises of registers ignore real time, so they may excuse a write that some or all nodes have lost for good. */
function mayBeLasting({ lost, miss }: Incident): boolean {
  if (lost !== undefined || miss?.fate.is === 'unseen') return true;
  return miss !== undefined && 'stillWrong' in miss.fate && miss.fate.stillWrong !== undefined;
}

/** The checkers of eventual consistency, if that may be what the system of a plan really promises. */
export function lagCheckers(plan: Plan, traits: TargetTraits): readonly Checker[] {
  return checkersIfPromised(plan, traits, EVENTUAL);
}

/** None if the plan already says what its system promises, or if its workload cannot be checked for `weaker`. */
function checkersIfPromised(plan: Plan, traits: TargetTraits, weaker: string): readonly Checker[] {
  const { promise, plugins = [] } = plan;
  const workload = workloads[plan.workload];
  const isOwnStore = traits.mayPromiseLess || plugins.length > 0;
  if (workload === undefined || !isOwnStore || promise !== undefined) return [];
  return weaker in promisesOf(workload) ? plannedCheckers(workload, { ...plan, promise: weaker }) : [];
}

/** Whether lag explains all that is wrong with a history. It never explains a lost or doubled write, or a fork. */
export async function isExplainedByLag(
  plan: Plan,
  traits: TargetTraits,
  history: History,
  context: CheckContext,
): Promise<boolean> {
  const checkers = lagCheckers(plan, traits);
  if (checkers.length === 0) return false;
  const judgement = await judge(checkers, history, context).catch(() => undefined);
  return judgement?.valid === true;
}
