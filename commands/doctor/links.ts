import { detourWords } from '../../src/control/links.js';
import { messageOf } from '../../src/errors.js';
import { hasLocalProcesses } from '../../runner/registry/cluster-facts.js';
import { systemNeeds } from '../../runner/shared/system-needs.js';
import { LinkUse } from '../../runner/run/record/links.js';
import type { Run } from '../../src/plugin/system.js';
import { reviveNodes } from '../../runner/run/record/run-nodes.js';
import { failure, notChecked, ok, type DoctorFinding } from './finding.js';
import type { DoctorTrial } from './trial.js';

/** Starts watching the links. Returns an error message if that fails, or undefined for a single node. */
export async function watchLinks({ cluster, clock }: Run): Promise<LinkUse | string | undefined> {
  return cluster.nodes.length === 1 ? undefined : LinkUse.begin(cluster, clock).catch(messageOf);
}

/** Checks that traffic between nodes uses the links, where faults can affect it. */
export async function checkLinks(
  trial: DoctorTrial,
  use: LinkUse | string,
  signal: AbortSignal,
): Promise<DoctorFinding> {
  if (typeof use === 'string') return notChecked('links', `traffic between the nodes cannot be measured here: ${use}`);
  const { run } = trial;
  await reviveNodes(run, signal);
  if (run.cluster.detours !== undefined)
    await trial.perform({ count: run.concurrency * run.cluster.nodes.length, together: true });
  const { used, detours } = await use.seen();
  const [detour] = detours;
  if (detour !== undefined) return failure('links', detourWords(detour), `${detour.remedy}.`);
  if (used) return ok('links', 'traffic between the nodes uses the links, so network faults affect it');
  return silence(trial);
}

function silence({ run: { cluster, system }, remedies: { setting } }: DoctorTrial): DoctorFinding {
  const { peerPorts } = system;
  const nowhere = cluster.detours === undefined ? '' : ' and had no direct connections';
  const silent = `the nodes sent nothing over the links between them${nowhere}`;
  const unaffected = `${silent}, so network faults cannot affect them`;
  if (systemNeeds(system).includes('addresses')) {
    return failure(
      'links',
      unaffected,
      "Give each node the others' addresses from node.peer. " +
        `If the nodes do not communicate, write ${setting('nodes', '1')}.`,
    );
  }
  if (peerPorts.length === 0) return ok('links', `${silent}, so network faults are skipped`);
  const remedies = [
    `Each node must connect to the others at node.peer(..., '${peerPorts[0]}').`,
    `If the nodes do not communicate, write ${setting('peerPorts', '[]')}.`,
  ];
  const hasRelays = hasLocalProcesses(cluster.provider) && !cluster.supports('addresses');
  const addresses = setting('needs', "['addresses']");
  if (hasRelays) remedies.push(`If they communicate over UDP, write ${addresses}; relays carry only TCP.`);
  return failure('links', unaffected, remedies.join(' '));
}
