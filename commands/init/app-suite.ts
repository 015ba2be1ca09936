import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { usageError } from '../../src/options/option-spec.js';
import type { TestOptions } from '../../src/options/test-options.js';
import { composeFiles } from '../../runner/registry/built-ins.js';
import { portablePath, relativePath } from '../../runner/shared/paths.js';
import { andList } from '../../runner/shared/text.js';
import { nearbyClient } from './compose-suite.js';
import { inline, MAKE_NIGHTLY, SUITE_FILE, suiteHead, type NewFile } from './file.js';

const TEST_FILE = /\.faultline\.[mc]?[jt]s$/;
const TESTS_EXPORT = /\bexport (?:const|let|var) tests\b|\bexports\.tests\b|\bexport(?:s =| default)? \{.*\btests\b/s;
/** With the run without faults, three shards get two runs each. */
const RUNS = 5;

/**
 * A suite for the test file of `--app`, or else for those beside the compose file or in the working directory. Returns
 * undefined if there is none, or if a service or a client asks for another suite. It loads no file, because a file may
 * need secrets that only CI has.
 */
export function applicationSuite(options: TestOptions, files: readonly string[]): NewFile | undefined {
  const { app, client, plugin, service } = options;
  if (app !== undefined && client !== undefined)
    throw usageError('init: --app cannot be combined with --client', 'Remove --client to test the application.');
  if (app !== undefined && !existsSync(app))
    throw usageError(`${app}: there is no such file`, 'Pass the path of a test file. faultline init app drafts one.');
  if (app === undefined && (client ?? service ?? nearbyClient(files)) !== undefined) return undefined;
  const apps = app === undefined ? nearbyTestFiles(files) : [portablePath(app)];
  if (apps.length === 0) return undefined;

  const compose = files.map((path) => portablePath(path));
  const isSingle = apps.length === 1;
  const matrix = isSingle ? '' : `\n    matrix:\n      app: ${inline(apps)}`;
  const runs = apps.length * (1 + RUNS);
  return {
    to: SUITE_FILE,
    text: `${suiteHead({ plugin, compose, service, app: isSingle ? apps : undefined })}
  - name: no faults
    nemesis: none${matrix}

  # Each night has new seeds, so the faults meet other requests.
  - name: faults
    seeds: ${RUNS}${matrix}
`,
    about: `It runs the tests of ${andList(apps)} on a private copy of ${andList(compose)}.`,
    next: [
      `It has ${runs} runs of one to six minutes, ${apps.length} of them without faults.`,
      'Try its first run (this needs Docker and the passwords):',
      `    faultline test --suite ${SUITE_FILE} --shard 1/${runs}`,
      MAKE_NIGHTLY,
    ].join('\n'),
  };
}

function nearbyTestFiles(compose: readonly string[]): readonly string[] {
  const inFolder = (folder: string): readonly string[] =>
    readdirSync(folder)
      .filter((name) => TEST_FILE.test(name))
      .map((name) => relativePath('.', join(folder, name)))
      .filter(exportsTests);
  const beside = inFolder(dirname(composeFiles(compose)[0] ?? '.'));
  return beside.length > 0 ? beside : inFolder('.');
}

function exportsTests(path: string): boolean {
  const isFile = statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  return isFile && TESTS_EXPORT.test(readFileSync(path, 'utf8'));
}
