import { chmodSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { EXIT } from '../../src/errors.js';
import { usageError } from '../../src/options/option-spec.js';
import { examineSystem } from '../doctor/examine-system.js';
import type { Finding } from '../doctor/finding.js';
import { clusters, systems } from '../registry/built-ins.js';
import { planRun } from '../run/plan/plan.js';
import type { CliContext } from '../shared/context.js';
import { lookUp } from '../shared/suggest.js';
import { wrap } from '../shared/text.js';

/** What `faultline doctor --system` is asked. */
export interface AdapterOptions {
  readonly system: string;
  readonly cluster?: readonly string[] | undefined;
  readonly nodes?: number | undefined;
  readonly workload?: readonly string[] | undefined;
  readonly option?: Readonly<Record<string, unknown>> | undefined;
  readonly json?: boolean | undefined;
}

const MARKS = { ok: 'ok', failed: 'FAILED', 'not-checked': '–' } as const;

/**
 * Checks the adapter of a system with each of its workloads, and tells each finding when it is made. The exit code is 1
 * if a check failed.
 */
export async function examineAdapter(asked: AdapterOptions, context: CliContext): Promise<number> {
  const { cluster = ['local'], json = false } = asked;
  const provider = lookUp('cluster', cluster[0] ?? 'local', clusters);
  if (cluster.length !== 1 || provider.virtual !== undefined)
    throw usageError(
      `--cluster ${cluster.join(',')}: an adapter is checked on real nodes, of one cluster`,
      'Take --cluster local or docker.',
    );
  const system = lookUp('system', asked.system, systems);
  const { option, workload = ['all'], nodes = system.nodes ?? 3 } = asked;
  const options = { system: system.name, cluster: provider.name, nemesis: ['none'], option, workload, nodes };
  // Workloads take turns over the runs, so this many plans cover all that were asked for.
  const names = new Set(system.workloads.map((_, number) => planRun(options, 1, number).workload));
  let failures = 0;
  for (const name of names) {
    const plan = planRun({ ...options, workload: [name] }, 1, 0);
    const dir = mkdtempSync(join(tmpdir(), 'faultline-doctor-'));
    // The system's program may run as another user, whose folder lies below.
    chmodSync(dir, 0o711);
    const size = nodes === 1 ? 'one node' : `${nodes} nodes`;
    if (!json) context.out(`${system.name}, workload ${name}, ${size} (${provider.name})\n`);
    let failed = 0;
    for await (const finding of examineSystem(plan, dir, context.signal)) {
      if (finding.status === 'failed') failed++;
      context.out(json ? `${JSON.stringify(finding)}\n` : lineOf(finding, context.columns));
    }
    failures += failed;
    if (failed === 0) rmSync(dir, { recursive: true, force: true });
    else context.err(`The data and logs of the nodes are in ${dir}\n`);
  }
  if (!json && failures === 0)
    context.out(`Nothing is wrong with it: faultline test --system ${asked.system} puts it under faults.\n`);
  return failures === 0 ? EXIT.valid : EXIT.invalid;
}

function lineOf({ check, status, detail, remedy }: Finding, columns: number): string {
  const indent = ' '.repeat(22);
  const lines = [
    ...wrap(detail, Math.max(40, columns - indent.length)),
    ...(remedy === undefined ? [] : wrap(`-> ${remedy}`, Math.max(40, columns - indent.length))),
  ];
  return `  ${MARKS[status].padEnd(7)} ${check.padEnd(12)}${lines.join(`\n${indent}`)}\n`;
}
