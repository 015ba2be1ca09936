import { createWriteStream, openSync, readdirSync, rmSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import yazl from 'yazl';
import { messageOf } from '../../src/errors.js';
import { usageError } from '../../src/options/option-spec.js';
import { hide } from '../../src/secrets/hide.js';
import { sourcesOf } from '../../targets/sources.js';
import { setupFacts } from '../../runner/report/setup.js';
import { readRunHistory } from '../../runner/run/read-run.js';
import { writePages } from '../../runner/run/report-pages.js';
import { temporaryFolder } from '../../runner/shared/temporary-folder.js';
import { andList, plural } from '../../runner/shared/text.js';
import { readLogs } from '../../runner/store/node-logs.js';
import { learnSecretsOfPlan } from '../../runner/store/plan-secrets.js';
import { FILES, type RunFolder } from '../../runner/store/run-folder.js';
import type { StoredSources } from '../../runner/store/sources.js';
import { namedResults } from '../../runner/report/named-results.js';
import { excerptOf } from './excerpt.js';
import { learnSecretsOfHistory } from './history-copy.js';
import { issueText } from './issue.js';
import { projectOf, type Entry } from './project.js';
import { copyRun } from './run-copy.js';

export interface BundleOptions {
  readonly out: string;
  /** Pack the user's files even if they have changed since the run. */
  readonly asIs: boolean;
  readonly withSources: boolean;
}

/** Writes the archive of a run, and returns its text, the user's files in it, and what its reader must know. */
export async function writeBundle(folder: RunFolder, { out, asIs, withSources }: BundleOptions, signal: AbortSignal) {
  const { sources, doubts } = await recordedSources(folder, asIs, signal);
  learnSecretsOfPlan(folder.plan());
  await learnSecretsOfHistory(folder);
  const project = projectOf(folder.plan(), sources, withSources);
  if (project.changed.length > 0 && !asIs)
    throw usageError(
      `changed or missing since the run: ${andList(project.changed, 6)}`,
      "Restore the run's files and password variables, or add --as-is to pack the files as they are now.",
    );
  const caveats = [
    ...doubts,
    ...project.changed.map((name) => `Changed or missing since the run: ${name}.`),
    ...project.lacking.map((what) => `The reader must supply ${what}.`),
    ...(project.withheld === 0
      ? []
      : [`The archive lacks ${plural(project.withheld, 'source file')}, which only --sources packs.`]),
  ];
  using scratch = temporaryFolder('faultline-bundle-');
  const copy = await copyRun(folder, scratch.path, project, sources);
  const plan = copy.plan();
  const { history } = await readRunHistory(copy.path(FILES.history), plan);
  const judged = { plan, run: copy.run(), results: namedResults(copy.results()), history, trace: [] };
  // The stored report has the logs in compressed form, where nothing can be replaced.
  await writePages(copy, judged);
  const excerpt = await excerptOf(copy, judged);
  const facts = setupFacts(judged.plan, judged.run, judged.results, await readLogs(copy));
  const text = hide(issueText({ ...judged, facts, project, excerpt, caveats }));
  const logs = excerpt === undefined ? [] : [{ name: 'logs.txt', bytes: Buffer.from(excerpt.full) }];
  await writeZip(out, [{ name: 'README.md', bytes: Buffer.from(text) }, ...logs, ...project.entries], copy, signal);
  return { text, caveats, files: project.entries.map(({ name }) => name) };
}

/** If a run has no record of its files, they are looked for in the working directory. */
async function recordedSources(folder: RunFolder, asIs: boolean, signal: AbortSignal) {
  const none: StoredSources = { folder: process.cwd(), files: [], used: [], variables: {}, packages: {}, lacking: [] };
  const { sources } = folder.run();
  if (sources?.folder === '.')
    throw usageError('this run comes from a bundle', 'Pass that archive on, or repeat the run and pack the new one.');
  if (sources !== undefined) return { sources, doubts: [] };
  try {
    const found = (await sourcesOf(folder.plan(), {}, signal)) ?? none;
    const doubt = 'The run did not record its files, variables and drivers, so they may have changed since.';
    return found.files.length === 0 ? { sources: none, doubts: [] } : { sources: found, doubts: [doubt] };
  } catch (error) {
    signal.throwIfAborted();
    if (asIs) return { sources: { ...none, lacking: ["the project's files: they were not found"] }, doubts: [] };
    throw usageError(
      `cannot find the files of this run: ${messageOf(error)}`,
      'Use the folder and the variables of the test, or add --as-is to pack the run without its files.',
    );
  }
}

async function writeZip(out: string, entries: readonly Entry[], run: RunFolder, signal: AbortSignal): Promise<void> {
  const top = basename(out, '.zip').replace(/^\.+|[^\w.-]/g, '-');
  let fd: number | undefined;
  try {
    fd = openSync(out, 'wx');
    const zip = new yazl.ZipFile();
    zip.on('error', (error: Error) => (zip.outputStream as Readable).destroy(error));
    for (const { name, bytes, mode = 0o100644 } of entries) zip.addBuffer(bytes, join(top, name), { mode });
    for (const name of readdirSync(run.dir, { recursive: true, encoding: 'utf8' }).sort())
      if (statSync(run.path(name)).isFile()) zip.addFile(run.path(name), join(top, 'run', name));
    zip.end();
    await pipeline(zip.outputStream, createWriteStream('', { fd }), { signal });
  } catch (error) {
    if (fd !== undefined) rmSync(out);
    signal.throwIfAborted();
    throw usageError(`${out} cannot be written: ${messageOf(error)}`, 'Choose another path with --out.');
  }
}
