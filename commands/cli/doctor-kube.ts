import type { Capability } from '../../src/control/capability.js';
import type { Deployment } from '../../src/control/deployment.js';
import type { HostReport } from '../../src/control/host-report.js';
import { EXIT, hintOf, messageOf } from '../../src/errors.js';
import { hinted } from '../../targets/deployment.js';
import type { TargetOptions } from '../../targets/resolve.js';
import { deploymentKey } from '../../targets/deployment-key.js';
import { loadUserCode } from '../open/open-target.js';
import { clusters, kubeRole } from '../../runner/registry/built-ins.js';
import { runCommand } from '../../runner/run/plan/from-options.js';
import { textWidth } from '../../runner/shared/answer.js';
import type { CliContext } from '../../runner/shared/context.js';
import { defined } from '../../runner/shared/defined.js';
import { lookUp } from '../../runner/shared/suggest.js';
import { hang, hangCommand, printableLines } from '../../runner/shared/text.js';
import { isReady, missingLines } from './doctor-text.js';

/** The faults that a reader expects in a pod, by what they need. */
const FAULTS = {
  partition: 'links',
  'slow, packet, request': 'link-delay',
  pause: 'pause',
  kill: 'kill',
  clock: 'clock',
  terminate: 'terminate',
} as const satisfies Record<string, Capability>;

/**
 * `faultline doctor --kube`: shows the nodes, the faults that the cluster allows, and the Role that they need. It
 * changes nothing, so it cannot try the client.
 */
export async function checkPods({ json, verbose, ...options }: TargetOptions, context: CliContext): Promise<number> {
  deploymentKey(options);
  const { kube, helperImage, service, pull } = options;
  const file = await loadUserCode(options);
  const choice = { ...defined(file?.choice ?? {}), hasOperations: file?.system !== undefined };
  const deployment = hinted({ ...choice, ...defined({ kube, helperImage, service, pull }) });
  const role = await kubeRole(deployment);
  const { lines, report } = await examined(deployment, context.signal);
  const exitCode = isReady(report) ? EXIT.valid : EXIT.crash;
  if (json === true) {
    context.out(`${JSON.stringify({ ...report, capabilities: Object.fromEntries(report.capabilities), role })}\n`);
    return exitCode;
  }
  const width = textWidth(context.columns);
  const next = `${runCommand(options)} --nemesis none`;
  const text = [
    ...printableLines(lines.join('\n')),
    ...(isReady(report) ? faultLines(report, width, verbose === true) : ['Not ready:', ...missingLines(report, width)]),
    '',
    'A test needs this Role, and nothing outside the namespace:',
    '',
    role,
    ...(isReady(report) ? ['', ...hangCommand('To try the client, without faults: ', next, width)] : []),
  ];
  context.out(`${text.join('\n')}\n`);
  return exitCode;
}

/** Any failure becomes a finding, because the Role may be its remedy. */
async function examined(deployment: Deployment, signal: AbortSignal) {
  const provider = lookUp('cluster', 'kube', clusters);
  try {
    const lines = (await provider.layout?.(deployment, signal))?.lines ?? [];
    return { lines, report: await provider.examine({ nodeCount: 0, deployment, signal }) };
  } catch (error) {
    const fact = { what: 'pods', ok: false, detail: messageOf(error), ...defined({ remedy: hintOf(error) }) };
    const report: HostReport = { provider: 'kube', facts: [fact], capabilities: new Map() };
    return { lines: [], report };
  }
}

function faultLines(report: HostReport, width: number, verbose: boolean): readonly string[] {
  const isExpected = (name: string): boolean => Object.values<string>(FAULTS).includes(name);
  const shown = new Map([...report.capabilities].filter(([name]) => verbose || isExpected(name)));
  const available = Object.entries(FAULTS).flatMap(([name, need]) => (shown.get(need)?.ok === true ? name : []));
  const deletion = shown.get('terminate');
  const evicts = deletion?.ok === true ? deletion.evicts : undefined;
  return [
    ...hang('Faults: ', [...available, ...(evicts === true ? ['terminate/evict'] : [])].join(', ') || 'none', width),
    ...missingLines({ ...report, capabilities: shown }, width),
    ...(typeof evicts === 'object' ? hang('  - ', `cannot evict pods: ${evicts.why}`, width) : []),
  ];
}
