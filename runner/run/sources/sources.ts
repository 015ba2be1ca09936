import { createHash } from 'node:crypto';
import { resolve } from 'node:path';
import { secretSpansInCode } from '../../../src/secrets/hide.js';
import { publicCopies, type PublicFile } from '../../registry/built-ins.js';
import { publicPlan } from '../../store/plan-secrets.js';
import type { StoredPlan } from '../../store/schema.js';
import type { StoredSources } from '../../store/sources.js';

/** These describe the machine, and another one has its own. */
const OF_MACHINE = /^(PATH|PWD|HOME|USER|LOGNAME|SHELL|TMPDIR|HOSTNAME|DOCKER_HOST)$/;

/** Notes where the files have the secrets that are known by now, so that a bundle can replace them. */
export function withSecretsLocated(sources: StoredSources, plan: StoredPlan): StoredSources {
  const copies = copiesOf(sources, publicPlan(plan), (path) => resolve(sources.folder, path)).files;
  const files = sources.files.map((file, i) => {
    const copy = copies[i];
    const secrets = copy !== undefined && digestOf(copy) === file.digest ? secretSpansInCode(copy.text ?? '') : [];
    return secrets.length === 0 ? file : { ...file, secrets };
  });
  return { ...sources, files };
}

/** The files of a run as they are now, without their passwords. `locate` finds a file by its recorded path. */
export function copiesOf(sources: StoredSources, { systemOptions }: StoredPlan, locate: (path: string) => string) {
  const originals = sources.files.map(({ path, kind }) => ({ path: locate(path), kind }));
  const environment = { ...sources.variables, ...valuesOf(Object.keys(sources.variables)) };
  return publicCopies(originals, sources.used, environment, systemOptions);
}

/** Those of these variables that the environment sets. */
export function valuesOf(names: readonly string[]): Record<string, string | undefined> {
  return Object.fromEntries(
    Object.entries(process.env).filter(([name]) => names.includes(name) && !OF_MACHINE.test(name)),
  );
}

export function digestOf({ text = '' }: PublicFile): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}
