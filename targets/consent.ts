import type { Layout } from '../src/control/deployment.js';
import { usageError } from '../src/options/option-spec.js';
import type { TestOptions } from '../src/options/test-options.js';
import { namesAdmin } from '../runner/registry/built-ins.js';
import { andList, formatDuration, shellWord } from '../runner/shared/text.js';

/** The options that name the user's own running nodes, and what a default run does to those. */
const USUAL_HARM = {
  attach: 'kill, pause, cut off and shift the clocks of',
  kube: 'kill, pause, cut off, delete and shift the clocks of',
} as const;

const SHARED_RISK =
  'Your other clients feel every fault, and a database that loses writes can lose yours. ' +
  'To see what the run writes, add --dry-run.';
const ADMIN_RISK = 'Administrative calls can move your data to other nodes, where it stays.';

/** Throws a usage error unless the command line names the running containers or pods, and consents to their faults. */
export function requireConsent(
  options: Partial<Pick<TestOptions, 'attach' | 'kube' | 'nemesis' | 'time'>>,
  { instances, atRisk = [] }: Layout,
  flags: Readonly<Record<string, unknown>>,
): void {
  const { nemesis = ['all'], time } = options;
  const key = options.kube === undefined ? 'attach' : 'kube';
  const target = options[key];
  if (target === undefined || nemesis.join() === 'none') return;
  const missing = [
    ...(flags[key] === target ? [] : [`--${key} ${shellWord(target)}`]),
    ...(flags['yesHarmIt'] === true ? [] : ['--yes-harm-it']),
  ];
  if (missing.length === 0) return;
  const harm = nemesis.join() === 'all' ? USUAL_HARM[key] : `inject faults (${nemesis.join(', ')}) into`;
  const whom = andList(instances.map(({ label }) => label));
  const where = key === 'kube' || target.startsWith('label=') ? `(${target})` : `of the running project "${target}"`;
  const instead = key === 'kube' ? '' : 'Test a private copy instead: --compose docker-compose.yml. ';
  const risks = [...atRisk, SHARED_RISK, ...(nemesis.some(namesAdmin) ? [ADMIN_RISK] : [])];
  throw usageError(
    `this would ${harm} ${whom} ${where} for ${time === undefined ? '30 s or more' : formatDuration(time)}.`,
    [...risks, `${instead}To go on, add ${missing.join(' ')} to the command line.`].join('\n  '),
  );
}
