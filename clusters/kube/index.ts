import {
  andList,
  BORROWED_NODES,
  defineCluster,
  instanceOf,
  type Deployment,
  type Layout,
} from '../../src/internal.js';
import { sparingLines, survey, withSparing } from './examine.js';
import { refuseLocked } from './lock.js';
import { provisionPods } from './provision.js';
import { cleanNamespace } from './restore.js';
import { roleOf } from './rights.js';
import { parseKube, select, type Selection } from './selection.js';

/** A new pod has to be scheduled, get its volume and be found by its peers. */
const START_MS = 60_000;
const AT_RISK = [
  'A clock that is set ahead makes your data expire early, and any fault can make a program exit by itself.',
  'A pod that is deleted or evicted is replaced by a new one, and so is a killed pod that has restarted twice.',
  "The other pods keep their restart counts, and faultline's ended helper containers stay in their descriptions.",
];

/** Injects faults into pods that already run. See docs/guide/running-system.md. */
export const kubeProvider = defineCluster({
  name: 'kube',
  description: 'The running pods that --kube names, through kubectl.',
  pods: true,
  isolatesRuns: false,
  powerLayer: true,
  ownership: () => BORROWED_NODES,
  cleanCommand: 'faultline clean with the same --kube',
  layout: layoutOf,
  examine: async ({ deployment, prepare }) => {
    const { facts, capabilities, forbidden } = await survey(await select(deployment), deployment);
    for (const line of forbidden) prepare?.(line);
    return { provider: 'kube', facts, capabilities };
  },
  provision: provisionPods,
  clean: cleanNamespace,
});

async function layoutOf(deployment: Deployment): Promise<Layout> {
  const selection = await select(deployment);
  const { kubectl, targets, lines, details } = selection;
  const services = targets.map(({ service }) => service);
  await refuseLocked(kubectl, services);
  const caveat = caveatOf(selection);
  return {
    name: services[0] ?? kubectl.namespace,
    server: kubectl.identity,
    instances: targets.map(withSparing).map(instanceOf),
    lines: [
      `Cluster: ${kubectl.place}, namespace ${kubectl.namespace}`,
      ...lines,
      `Pods: ${targets.map(({ pod }) => pod.metadata.name).join(', ')}`,
      ...sparingLines(targets),
      ...(caveat === undefined ? [] : [`warning: ${caveat}`]),
    ],
    details,
    caveat,
    atRisk: AT_RISK,
    startMs: START_MS,
  };
}

function caveatOf({ settings }: Selection): string | undefined {
  const unread = [...settings.sources].flatMap(([resource, entries]) => (entries === undefined ? resource : []));
  if (unread.length === 0) return undefined;
  return `You may not read ${andList(unread)}, so faultline can neither use nor hide a password that is there.`;
}

/** The manifest of the Role that a test needs. If the pods cannot be read, it names none of their Secrets. */
export async function kubeRole(deployment: Deployment): Promise<string> {
  const selection = await select(deployment, { forFaults: false }).catch(() => undefined);
  return roleOf(parseKube(deployment.kube ?? '')[0], selection?.settings);
}
