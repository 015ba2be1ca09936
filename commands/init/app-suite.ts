import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { usageError } from '../../src/options/option-spec.js';
import type { TestOptions } from '../../src/options/test-options.js';
import { secretsOf } from '../../src/secrets/passwords.js';
import { deploymentKey } from '../../targets/deployment-key.js';
import { composeFiles } from '../../runner/registry/built-ins.js';
import { portablePath, relativePath } from '../../runner/shared/paths.js';
import { andList } from '../../runner/shared/text.js';
import { nearbyClient } from './compose-suite.js';
import type { Subject } from './suite-template.js';

const TEST_FILE = /\.faultline\.[mc]?[jt]s$/;
const TESTS_EXPORT = /\bexport (?:const|let|var) tests\b|\bexports\.tests\b|\bexport(?:s =| default)? \{.*\btests\b/s;

/**
 * The application with the test file of `--app`, or else with those beside the compose file or in the working
 * directory. Returns undefined if there is none, or if a service or a client asks for another suite. It loads no file,
 * because a file may need secrets that only CI has. With `--start`, there may be no compose file.
 */
export function applicationSubject(options: TestOptions, files: readonly string[] | undefined): Subject | undefined {
  const apps = testFiles(options, files ?? []);
  const { plugin, service, start, at } = options;
  if (start !== undefined) refuseBadStart({ ...options, compose: files, app: apps[0] });
  if (apps.length === 0) return undefined;

  const compose = files?.map((path) => portablePath(path));
  const startIn = options.startIn && portablePath(options.startIn);
  const isSingle = apps.length === 1;
  return {
    defaults: { plugin, compose, service, app: isSingle ? apps : undefined, start, startIn, at },
    ...(!isSingle && { apps }),
    about: `It runs the tests of ${andList(apps)} on ${placeOf(compose, start)}.`,
  };
}

function testFiles({ app, client, service, start }: TestOptions, compose: readonly string[]): readonly string[] {
  if (app === undefined) {
    const meansDatabase = start === undefined && (client ?? service ?? nearbyClient(compose)) !== undefined;
    return meansDatabase ? [] : nearbyTestFiles(compose);
  }
  if (client !== undefined)
    throw usageError('init: --app cannot be combined with --client', 'Remove --client to test the application.');
  if (!existsSync(app))
    throw usageError(`${app}: there is no such file`, 'Pass the path of a test file. faultline init app drafts one.');
  return [portablePath(app)];
}

/** Refuses what `test` would refuse, and a password, because the suite is going to be committed. */
function refuseBadStart(options: TestOptions): void {
  deploymentKey(options);
  const { start = '', at = [] } = options;
  const passwords = secretsOf({ env: {}, commands: [[start], at] });
  if (passwords.some((password) => !/^\\?"?\$/.test(password)))
    throw usageError(
      'init: --start or --at seems to hold a password, which does not belong in a suite',
      "Let the command read it from a variable, as in --start 'DB_PASSWORD=$DB_PASSWORD npm start'.",
    );
}

function placeOf(compose: readonly string[] | undefined, start: string | undefined): string {
  const started = 'the application that your command starts';
  if (compose === undefined) return `${started}. The data of the tests stays in that application's databases`;
  const copy = `a private copy of ${andList(compose)}`;
  return start === undefined ? copy : `${started}, beside ${copy}`;
}

function nearbyTestFiles(compose: readonly string[]): readonly string[] {
  const inFolder = (folder: string): readonly string[] =>
    readdirSync(folder)
      .filter((name) => TEST_FILE.test(name))
      .map((name) => relativePath('.', join(folder, name)))
      .filter(exportsTests);
  const beside = compose.length === 0 ? [] : inFolder(dirname(composeFiles(compose)[0] ?? '.'));
  return beside.length > 0 ? beside : inFolder('.');
}

function exportsTests(path: string): boolean {
  const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  return isFile && TESTS_EXPORT.test(readFileSync(path, 'utf8'));
}
