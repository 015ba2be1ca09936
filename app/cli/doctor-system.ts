import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EXIT } from '../../src/errors.js';
import { usageError } from '../../src/options/option-spec.js';
import { examineSystem } from '../doctor/examine-system.js';
import type { Finding } from '../doctor/finding.js';
import { clusters, systems } from '../registry/built-ins.js';
import { planRun } from '../run/plan/plan.js';
import { notice, printLine, showProgress, type CliContext } from '../shared/context.js';
import { lookUp } from '../shared/suggest.js';
import { hang, hangCommand, plural, shellWord, wrap } from '../shared/text.js';
import { textWidth } from '../shared/answer.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { lookForLeftovers } from './leftovers.js';
import { pluginFlags } from '../shared/plugin-files.js';

/** The options of `faultline doctor --system`. */
export interface AdapterOptions {
  readonly system: string;
  readonly cluster?: readonly string[] | undefined;
  readonly nodes?: number | undefined;
  readonly workload?: readonly string[] | undefined;
  readonly option?: Readonly<Record<string, unknown>> | undefined;
  readonly verbose?: boolean | undefined;
  readonly json?: boolean | undefined;
}

const MARKS = { ok: 'ok', failed: 'FAILED', 'not-checked': 'skipped' } as const;

/**
 * Checks the adapter of a system with each of its workloads, and prints each failure as soon as it is found. The exit
 * code is 1 if a check failed.
 */
export async function examineAdapter(asked: AdapterOptions, context: CliContext): Promise<number> {
  const { cluster = ['local'], json = false, verbose = false } = asked;
  const provider = lookUp('cluster', cluster[0] ?? 'local', clusters);
  if (cluster.length !== 1 || provider.virtual !== undefined || provider.hosts === true)
    throw usageError(
      `--cluster ${cluster.join(',')}: checking an adapter needs exactly one cluster of processes or containers`,
      'Use --cluster local or docker.',
    );
  const system = lookUp('system', asked.system, systems);
  const { option, workload = ['all'], nodes = system.nodes ?? 3 } = asked;
  const options = { system: system.name, cluster: provider.name, nemesis: ['none'], option, workload, nodes };
  // Workloads take turns across runs, so one plan per workload covers all the requested ones.
  const names = new Set(system.workloads.map((_, number) => planRun(options, 1, number).workload));
  const width = textWidth(context.columns);
  const findings: Finding[] = [];
  const mentionLeftovers = lookForLeftovers(provider, context);
  for (const name of names) {
    const plan = planRun({ ...options, workload: [name] }, 1, 0);
    const dir = mkdtempSync(join(tmpdir(), 'faultline-doctor-'));
    // The system may run as another user, who must be able to reach its subfolder.
    chmodSync(dir, 0o711);
    const size = nodes === 1 ? 'one node' : `${nodes} nodes`;
    const title = `${system.name}, workload ${name}, ${size} (${provider.name})`;
    const start = findings.length;
    if (verbose && !json) printLine(context, title);
    for await (const finding of withProgress(examineSystem(plan, dir, context.signal), title, context)) {
      if (!json && !verbose && isFailure(finding) && !findings.slice(start).some(isFailure))
        printLine(context, `Not ready: ${title}`);
      findings.push(finding);
      if (json) context.out(`${JSON.stringify(finding)}\n`);
      else if (verbose || isFailure(finding)) context.out(`${findingText(finding, width)}\n`);
    }
    if (findings.slice(start).some(isFailure)) notice(context, `The data and logs of the nodes are in ${dir}`);
    else rmSync(dir, { recursive: true, force: true });
  }
  if (!json) context.out(`${conclusion(findings, asked, width).join('\n')}\n`);
  await mentionLeftovers();
  return findings.some(isFailure) ? EXIT.invalid : EXIT.valid;
}

/** Shows a progress line while waiting for each finding. */
async function* withProgress(
  findings: AsyncIterable<Finding>,
  title: string,
  context: CliContext,
): AsyncIterable<Finding> {
  let count = 0;
  try {
    showProgress(context, `Checking ${title}`);
    for await (const finding of findings) {
      showProgress(context, '');
      yield finding;
      showProgress(context, `Checking ${title}: ${++count} done`);
    }
  } finally {
    showProgress(context, '');
  }
}

function isFailure({ status }: Finding): boolean {
  return status === 'failed';
}

function conclusion(findings: readonly Finding[], asked: AdapterOptions, width: number): readonly string[] {
  const failed = findings.filter(isFailure).length;
  const skipped = findings.filter(({ status }) => status === 'not-checked');
  const passed = plural(findings.length - failed - skipped.length, 'check');
  const more = asked.verbose === true ? '' : ' Add --verbose to see every check.';
  if (failed > 0) return ['', ...wrap(`${passed} passed, ${failed} failed, ${skipped.length} skipped.${more}`, width)];
  return [
    ...hang('Ready: ', `the adapter of ${asked.system} passed ${passed}.${more}`, width),
    ...new Set(asked.verbose === true ? [] : skipped.map((finding) => findingText(finding, width))),
    ...hangCommand('Next:  ', testCommand(asked), width),
  ];
}

/** The command that tests the same setup under faults. */
function testCommand({ system, cluster, nodes, workload, option = {} }: AdapterOptions): string {
  const flags = Object.entries({ system, cluster, nodes, workload }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, String(value)],
  );
  const settings = TEST_OPTIONS.option.format(option).flatMap((setting) => ['-o', setting]);
  return `faultline test${pluginFlags()} ${[...flags, ...settings].map(shellWord).join(' ')}`;
}

function findingText({ check, status, detail, remedy = '' }: Finding, width: number): string {
  const head = `  ${MARKS[status].padEnd(7)} ${check.padEnd(11)} `;
  return [...hang(head, detail, width), ...hang('fix: '.padStart(head.length), remedy, width)].join('\n');
}
