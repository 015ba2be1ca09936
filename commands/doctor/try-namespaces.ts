import { messageOf } from '../../src/errors.js';
import { recoveryLimitMs, startLimitMs } from '../../src/plugin/limits.js';
import type { Run } from '../../src/plugin/system.js';
import type { Workload } from '../../src/plugin/workload.js';
import { stretched } from '../../src/time/timeout-factor.js';
import { hasOwnNodes } from '../../targets/outline.js';
import { runTask } from '../../runner/run/controller/outside.js';
import type { ControllerTask } from '../../runner/run/controller/protocol.js';
import { partsOf } from '../../runner/run/plan/parts.js';
import { isolationCause } from '../../runner/run/record/isolation.js';
import { provision, tearDown } from '../../runner/run/record/provision.js';
import { setUp, startNodes } from '../../runner/run/record/run-nodes.js';
import type { Target } from '../../runner/run/target.js';
import { checkAnswers, checkOperations } from './checks.js';
import type { Examination } from './examine-system.js';
import { isFailure, notChecked, ok, type DoctorFinding } from './finding.js';
import { checkLinks, watchLinks } from './links.js';
import { DoctorTrial } from './trial.js';

const CHECK = 'namespaces';
/** The checks that are repeated, because their result depends on the network. */
const REPEATED = ['starts', 'operations', 'answers', 'links'];
/** Added to twice the time that the system took on relays. */
const SPARE_MS = 3000;

/** The result of the checks on relays, and how long the system took to start and answer there. */
export interface FirstTry {
  readonly findings: readonly DoctorFinding[];
  readonly answeredMs: number;
}

/**
 * Briefly tries in namespaces an adapter that was checked on relays. The finding names the line to add to the adapter,
 * or the obstacle, and is never a failure. Rejects only if the signal is aborted.
 */
export async function tryNamespaces(
  target: Target,
  examination: Examination,
  first: FirstTry,
  signal: AbortSignal,
): Promise<DoctorFinding> {
  const { provider, system } = target;
  const support = provider.namespaces?.support();
  if (support?.ok === false)
    return notChecked(CHECK, `Checked only on relays: ${support.why}. ${support.remedy ?? ''}`.trim());
  const workedOnRelays = !first.findings.some((finding) => isFailure(finding) && REPEATED.includes(finding.check));
  const limitMs = workedOnRelays
    ? 1000 * Math.ceil((2 * first.answeredMs + SPARE_MS) / 1000)
    : Math.max(startLimitMs(system), recoveryLimitMs(system));
  const input = { ...examination, limitMs };
  const problem = await runTask(target, namespacesTask, input, () => undefined, signal).catch(messageOf);
  signal.throwIfAborted();
  if (problem !== null) return problemFinding(problem, workedOnRelays, target);
  const { plan } = examination;
  return successFinding(workedOnRelays, hasOwnNodes(plan) ? plan.client : undefined);
}

/** `file` is the client file that starts the nodes, if one does. */
function successFinding(workedOnRelays: boolean, file: string | undefined): DoctorFinding {
  const adding = (field: string, value: string): string =>
    file === undefined
      ? `Add this line to defineSystem: ${field}: ${value},`
      : `Add this line to ${file}: export const ${field} = ${value};`;
  if (workedOnRelays) {
    return {
      ...ok(CHECK, 'The adapter uses relays, but also works in namespaces, which allow more faults.'),
      remedy: adding('links', "'packets'"),
    };
  }
  return {
    ...ok(CHECK, 'The adapter fails on relays, but works in namespaces, where each node has its own address.'),
    remedy: adding('needs', "['addresses']"),
  };
}

function problemFinding(problem: string, workedOnRelays: boolean, { traits }: Target): DoctorFinding {
  if (!workedOnRelays) return notChecked(CHECK, 'The adapter fails both on relays and in namespaces.');
  const relays = traits.remedies.setting('links', "'relays'");
  return {
    ...notChecked(CHECK, `The adapter stays on relays. A brief try in namespaces failed: ${problem}`),
    remedy: `${isolationCause(problem)} For details, add --links packets. To skip this check, write ${relays}.`,
  };
}

/** Returns the first problem, or null. It always runs in a controller, which exits afterward. */
export const namespacesTask: ControllerTask<Examination & { readonly limitMs: number }, never, string | null> = {
  name: CHECK,
  async run(target, { plan, limitMs, ...place }, _send, signal) {
    const parts = partsOf(target, plan);
    const system = { ...parts.system, startMs: limitMs, recoveryMs: limitMs };
    const run = await provision(plan, { ...parts, system }, place, signal);
    // A download may retry forever, and a client may emit an error that nobody handles. Neither must end the command.
    const totalMs = stretched(3 * limitMs);
    const overdue = run.clock.sleep(totalMs, signal).then(() => `it did not finish in ${totalMs / 1000} s`);
    const unhandled = new Promise<never>((_, reject) => process.setUncaughtExceptionCaptureCallback(reject));
    try {
      return await Promise.race([firstProblem(target, run, parts.workload, signal), overdue, unhandled]);
    } finally {
      await Promise.race([tearDown(run), run.clock.sleep(limitMs)]);
    }
  },
};

async function firstProblem(target: Target, run: Run, workload: Workload, signal: AbortSignal): Promise<string | null> {
  await startNodes(run, signal);
  await setUp(run, signal);
  const trial = new DoctorTrial(run, workload, target.traits.remedies, signal);
  const links = await watchLinks(run);
  let finding = await checkOperations(trial, workload);
  if (finding.status === 'ok') finding = await checkAnswers(trial);
  if (finding.status === 'ok' && links !== undefined) finding = await checkLinks(trial, links, signal);
  await trial.close();
  return finding.status === 'ok' ? null : finding.detail;
}
