import type { Node } from '../../src/control/cluster.js';
import { detourWords } from '../../src/control/links.js';
import { messageOf } from '../../src/errors.js';
import { LinkUse } from '../run/record/links.js';
import type { Run } from '../../src/plugin/run-context.js';
import { reviveNodes } from '../run/record/run-nodes.js';
import { failure, notChecked, ok, type Finding } from './finding.js';
import type { Trial } from './trial.js';

/**
 * So long each node stands still, milliseconds: what others want of it meanwhile keeps its connection, which may be too
 * short to be seen otherwise.
 */
const STILL_MS = 300;

/** Watches the links between several nodes; undefined: there is one node. */
export async function watchLinks({ cluster, clock }: Run): Promise<LinkUse | string | undefined> {
  return cluster.nodes.length === 1 ? undefined : LinkUse.begin(cluster, clock).catch(messageOf);
}

/** What nodes say to each other goes over the links, where faults reach it. */
export async function checkLinks(trial: Trial, use: LinkUse | string, signal: AbortSignal): Promise<Finding> {
  if (typeof use === 'string') return notChecked('links', `what the nodes send is not counted here: ${use}`);
  const { run } = trial;
  await reviveNodes(run, signal);
  for (const node of run.cluster.detours === undefined ? [] : run.cluster.nodes) {
    const work = { count: run.concurrency, together: true };
    await Promise.all([lookWhileStill(node, run, signal), trial.perform(work)]);
  }
  const { used, detours } = await use.seen();
  const [detour] = detours;
  if (detour !== undefined) return failure('links', detourWords(detour), `${detour.remedy}.`);
  if (used) return ok('links', 'what the nodes say to each other goes over the links, where faults reach it');
  return silence(run);
}

function silence({ cluster, system: { peerPorts } }: Run): Finding {
  const nowhere = cluster.detours === undefined ? '' : ', and none was connected to another one';
  const silent = `the nodes sent nothing over the links between them${nowhere}`;
  if (peerPorts.length === 0) return ok('links', `${silent}: faults on links are left out`);
  const remedy = [
    `Each has to dial the others at node.peer(..., '${peerPorts[0]}').`,
    'If they have nothing to say to each other, say peerPorts: [].',
    ...(cluster.provider === 'local'
      ? ['If they talk by UDP, take --cluster docker: these links carry TCP alone.']
      : []),
  ].join(' ');
  return failure('links', `${silent}: no fault on links can affect them`, remedy);
}

async function lookWhileStill(node: Node, { cluster, clock }: Run, signal: AbortSignal): Promise<void> {
  await node.signal('SIGSTOP');
  try {
    await clock.sleep(STILL_MS, signal);
    await cluster.detours?.();
  } finally {
    await node.signal('SIGCONT');
  }
}
