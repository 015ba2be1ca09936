/** What a nightly job needs for an application that `--start` runs. Only the names of variables leave this file. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { TestOptions } from '../../src/options/test-options.js';
import { isSecretName } from '../../src/secrets/names.js';
import { secretsIn } from '../../src/secrets/search.js';
import { commandInputs } from '../../runner/registry/built-ins.js';
import { isInside, relativePath } from '../../runner/shared/paths.js';
import { fileSecret, OF_THE_MACHINE, type GitState, type Secret } from './secrets.js';

const USER = ['the application'];
/** faultline sets this for the command. */
const PORT = 'PORT';

/**
 * The variables that the command names or finds in an uncommitted `.env` file. A file that it names is needed whole,
 * because the command may fail without it.
 */
export function startSecrets({ start, startIn = '.' }: TestOptions, stateOf: (path: string) => GitState): Secret[] {
  if (start === undefined) return [];
  const { references, namedFiles, settings } = commandInputs(start, startIn);
  const pathOf = (file: string): string => resolve(startIn, file);
  const isCommitted = (file: string): boolean => isInside('.', pathOf(file)) && stateOf(pathOf(file)) === 'tracked';
  const canWrite = (file: string): boolean => isInside('.', pathOf(file)) && existsSync(pathOf(file));
  const wholeFiles = namedFiles.filter((file) => !isCommitted(file) && canWrite(file));
  const loose = settings.filter(({ source }) => !wholeFiles.includes(source) && !isCommitted(source));
  // Nothing is known about the value of a variable that only the command names.
  const variables = [
    ...references.filter((name) => name !== PORT).map((name) => ({ name, isPassword: true })),
    ...loose.map(({ name, value }) => ({ name, isPassword: isSecretName(name) || secretsIn(value).length > 0 })),
  ];
  return [
    ...variables.filter(({ name }) => isSettable(name)).map((variable) => ({ ...variable, services: USER })),
    ...wholeFiles.map((file) => fileSecret(relativePath('.', pathOf(file)))),
  ];
}

/** dotenv allows dots and dashes, which neither a shell nor a CI service does. */
function isSettable(name: string): boolean {
  return /^[A-Za-z_]\w*$/.test(name) && !OF_THE_MACHINE.test(name);
}
