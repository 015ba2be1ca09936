import { appendFileSync, createReadStream, mkdirSync, statSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { hide, hideInCode, hideInRecord } from '../../src/secrets/hide.js';
import { isClientPath } from '../../targets/known-database.js';
import { mapStrings } from '../../src/secrets/map-data.js';
import { MESSAGES_FILE } from '../../runner/report/messages/render.js';
import { packageFolder } from '../../runner/shared/package-folder.js';
import { shellWord } from '../../runner/shared/text.js';
import { SIZES_FILE } from '../../runner/store/log-growth.js';
import { allLogsOf, logFilesOf } from '../../runner/store/node-logs.js';
import { publicPlan } from '../../runner/store/plan-secrets.js';
import { FILES, RunFolder } from '../../runner/store/run-folder.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import type { StoredSources } from '../../runner/store/sources.js';
import { copyHistory } from './history-copy.js';
import { withPath, withWorkingStandIn, type BundledProject } from './project.js';

/** Copies a run without its passwords, the paths of this machine, its nodes' data, and the pages that can be redone. */
export async function copyRun(from: RunFolder, to: string, project: BundledProject, sources: StoredSources) {
  const places: readonly (readonly [string, string])[] = [
    [from.dir, 'run'],
    [from.run().privateDir ?? from.dir, 'run'],
    [project.root, '.'],
    [sources.folder, '.'],
    [packageFolder(), 'faultline'],
    [homedir(), '~'],
  ];
  const longestFirst = places.toSorted(([a], [b]) => b.length - a.length);
  const clean = (text: string): string =>
    longestFirst.reduce((rest, [path, short]) => withPath(rest, path, short), text);
  const writeJson = (name: string, value: unknown): void =>
    writeFileSync(join(to, name), `${JSON.stringify(mapStrings(value, clean), null, 2)}\n`);
  const plan = from.fullPlan();
  const hadSecrets = await copyHistory(from, join(to, FILES.history), clean);
  writeJson(
    FILES.run,
    hideInRecord({
      ...from.run(),
      argv: [],
      privateDir: undefined,
      sources: { ...sources, folder: '.', files: project.recorded },
    }),
  );
  writeJson(FILES.plan, movedPlan(publicPlan(plan), project));
  // A bundle reports one finding.
  writeJson(FILES.results, {
    ...hideInRecord(from.results()),
    lives: undefined,
    ...(hadSecrets && { sawSecrets: true }),
  });
  for (const name of allLogsOf(from.dir).filter((each) => from.has(each)))
    await copyLines(from.path(name), join(to, name), (text) => clean(hide(hideInCode(text))));
  if (from.has(MESSAGES_FILE))
    await copyLines(from.path(MESSAGES_FILE), join(to, MESSAGES_FILE), (text) => clean(hideInCode(text)));
  // The sizes that place a line among the faults no longer fit an edited log.
  const edited = logFilesOf(to).filter(({ path }) => statSync(from.path(path)).size !== statSync(join(to, path)).size);
  for (const { name } of from.results().nodes) {
    const sizes = join('nodes', name, SIZES_FILE);
    if (from.has(sizes) && !edited.some(({ node }) => node === name))
      await copyLines(from.path(sizes), join(to, sizes), clean);
  }
  return RunFolder.open(to);
}

function movedPlan(plan: StoredPlan, { moved, start }: BundledProject): object {
  const { deployed, client, plugins } = plan;
  const app = plan.app && moved(plan.app);
  const compose = deployed?.deployment.compose?.map(moved);
  const file = isClientPath(client) ? moved(client) : client;
  const paths = Object.entries({ plugin: plugins?.map(moved), compose: compose?.join(), client: file, app });
  const flags = paths.flatMap(([flag, value = []]) => [value].flat().map((it) => ` --${flag} ${shellWord(it)}`));
  const rest = withoutPaths(withWorkingStandIn(plan.command));
  return {
    ...plan,
    origin: undefined,
    client: file,
    app,
    plugins: plugins?.map(moved),
    deployed: deployed && { ...deployed, deployment: { ...deployed.deployment, compose, startIn: undefined } },
    systemOptions: mapStrings(plan.systemOptions, withWorkingStandIn),
    command: rest.startsWith('faultline test') ? rest + flags.join('') : `faultline replay ${relative(start, 'run')}`,
  };
}

/** Removes the options that name paths. Quoted text stays, because the command of --start may have the same flags. */
export function withoutPaths(command: string): string {
  const optionOrQuoted = / --(?:plugin|compose|client|app|start-in) (?:'[^']*'|\\.|[^\s'])+|('[^']*'|\\.)/g;
  return command.replace(optionOrQuoted, '$1');
}

/** Edits whole lines, many at a time, because a log may be too long for one string. */
async function copyLines(from: string, to: string, edit: (text: string) => string): Promise<void> {
  mkdirSync(dirname(to), { recursive: true });
  let rest = '';
  for await (const chunk of createReadStream(from, 'utf8') as AsyncIterable<string>) {
    const text = rest + chunk;
    const end = text.lastIndexOf('\n') + 1;
    appendFileSync(to, edit(text.slice(0, end)));
    rest = text.slice(end);
  }
  appendFileSync(to, edit(rest));
}
