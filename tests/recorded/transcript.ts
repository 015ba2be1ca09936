/** Turns what the commands do with some options into a short text that is the same on every machine. */
import { appendFileSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defined } from '../../runner/shared/defined.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { run } from '../support/command.js';
import { runInMemory } from '../support/implied-target.js';
import { digest, fieldLines, shortText } from './summary.js';

/** Nothing is wrapped at this width, so a longer path cannot move a line break. */
const WIDE = { columns: 100_000 };

const RUN_ID = /fl[-_][a-z\d]{8,}[-_][a-z\d]+[-_][a-z\d]+/g;

/** A temporary folder for the results of runs. */
export function resultsFolder(): Disposable & { readonly path: string } {
  const path = mkdtempSync(join(tmpdir(), 'faultline-recorded-'));
  return { path, [Symbol.dispose]: () => rmSync(path, { recursive: true }) };
}

function command(name: string, options: string, ...more: readonly string[]) {
  const seed = options.includes('--seed') ? [] : ['--seed', '7'];
  return run([name, ...options.split(' '), ...seed, ...more], '', {}, WIDE);
}

/** The plan for these options. Throws if they are refused. */
async function planOf(options: string): Promise<StoredPlan> {
  const { code, out, err } = await command('plan', options, '--json');
  if (code !== 0) throw new Error(err);
  return JSON.parse(out) as StoredPlan;
}

/** The stored plan, the text of `plan`, and what `test` says until it asks for its nodes. */
export async function transcriptOf(options: string, results: string): Promise<string> {
  const plan = await planOf(options);
  const { out } = await command('plan', options);
  keepInFull(options, `${JSON.stringify(plan, undefined, 2)}\n${out}`);
  const start = plan.world === undefined ? await startOf(options, results) : [];
  return section(options, [...fieldLines(plan), `plan prints (${digest(out)}):`, ...shortText(out), ...start]);
}

/** What `test` says to options that it refuses. */
export async function refusalOf(options: string, results: string): Promise<string> {
  return section(options, await startOf(options, results));
}

/** Every event of a simulated run, and its verdict. */
export async function simulationOf(options: string): Promise<string> {
  const { ops, results } = await runInMemory(await planOf(options), new AbortController().signal);
  const history = ops.map((op) => JSON.stringify(op)).join('\n');
  keepInFull(options, history);
  const { verdict, kind, headline, cause, advice } = results;
  const answer = fieldLines(defined({ verdict, kind, headline, cause, advice }));
  return section(options, [`history: ${ops.length} events (${digest(history)})`, ...answer]);
}

async function startOf(options: string, results: string): Promise<readonly string[]> {
  const { code, out, err } = await command('test', options, '--results', results);
  const text = `${err}${out}`.replace(/\S*faultline-recorded-\S*/g, 'FOLDER').replaceAll(RUN_ID, 'RUN');
  return [`test exits with ${code}:`, ...text.split('\n').flatMap((line) => (line === '' ? [] : `  ${line}`))];
}

function section(options: string, lines: readonly string[]): string {
  return [`=== ${options}`, ...lines, ''].join('\n');
}

/** A digest only shows that something has changed. Two of these files show what. */
function keepInFull(options: string, text: string): void {
  const file = process.env['RECORD_IN_FULL'];
  if (file !== undefined) appendFileSync(file, section(options, [text]));
}
