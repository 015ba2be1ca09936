import type { Deployment } from '../src/control/deployment.js';
import { ingredientsOf, publicCopies, type UserFile } from '../runner/registry/built-ins.js';
import { digestOf, valuesOf } from '../runner/run/sources/sources.js';
import { importsOf, packageVersion } from '../runner/shared/imports.js';
import { relativePath } from '../runner/shared/paths.js';
import { publicPlan } from '../runner/store/plan-secrets.js';
import type { StoredPlan } from '../runner/store/schema.js';
import type { StoredSources } from '../runner/store/sources.js';
import { projectFilesOf } from './client-file/program/languages.js';
import { hinted, planned } from './deployment.js';
import { isClientPath, knownDatabase } from './known-database.js';

/**
 * Finds the user's files and variables that a plan depends on. Returns undefined if it uses only built-in parts.
 * `commands` are the settings of the user's file that a plan does not store.
 */
export async function sourcesOf(
  plan: StoredPlan,
  commands: Deployment,
  signal: AbortSignal,
): Promise<StoredSources | undefined> {
  const { deployed, client, app, plugins = [] } = plan;
  const file = app ?? (isClientPath(client) ? client : undefined);
  const modules = file === undefined ? plugins : [...plugins, file];
  if (deployed === undefined && modules.length === 0) return undefined;
  const code = importsOf([...modules, ...projectFilesOf(file ?? '')]);
  const deployment = deployed && hinted({ ...planned(deployed), ...commands });
  const project = deployment?.compose && (await ingredientsOf(deployment, signal));
  const { files: composed = [], used: inProject = [], passed = [], lacking = [] } = project ?? {};
  const all = [...composed, ...code.files.map((path): UserFile => ({ path, kind: 'other' }))]
    .sort((a, b) => Number(a.kind === 'other') - Number(b.kind === 'other'))
    .filter(({ path }, i, files) => files.findIndex((other) => other.path === path) === i);
  const used = [...new Set([...inProject, ...passed, ...code.used])];
  const environment = valuesOf([...inProject, ...code.used]);
  const { files, variables } = publicCopies(all, used, environment, publicPlan(plan).systemOptions);
  return {
    folder: process.cwd(),
    files: files.map((file, i) => ({
      path: relativePath('.', file.path),
      kind: file.kind,
      ...(all[i]?.isSource && { isSource: true }),
      digest: digestOf(file),
    })),
    used,
    variables,
    packages: { ...packageVersion(knownDatabase(deployed?.database?.name)?.driver ?? ''), ...code.packages },
    lacking: [...new Set(lacking)],
  };
}
