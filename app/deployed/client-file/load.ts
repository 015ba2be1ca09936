import { statSync } from 'node:fs';
import { dirname, extname, resolve } from 'node:path';
import { isUsageError, messageOf } from '../../../src/errors.js';
import type { Admin } from '../../../src/plugin/admin.js';
import { messageWithPlace } from '../../../src/plugin/client-errors.js';
import type { DeployedSystem } from '../../../src/plugin/known-database.js';
import type { Run } from '../../../src/plugin/system.js';
import { heeding } from '../../../src/time/within.js';
import { importScript } from '../../registry/import-module.js';
import { defined } from '../../shared/defined.js';
import { clientHider } from '../secrets.js';
import { fileCalls } from './admin.js';
import { readExports, type ClientFile } from './exports.js';
import { mistake } from './mistake.js';
import { FileStatus } from './status.js';
import { systemOf, tryFile } from './system.js';

const LOAD_S = 60;

export interface LoadedFile extends Pick<ClientFile, 'choice' | 'traits' | 'unused'> {
  readonly system?: DeployedSystem;
  readonly status?: FileStatus;
  /** Returns its administrative calls, given the name of the port that its clients use. */
  readonly adminCalls?: (port: string) => Admin['calls'];
  readonly warning?: string;
  /** Resolves if the nodes with clients answer the file's operations. A run that takes their copy has its id. */
  readonly tryOut: (run: Run, copyId: string, signal: AbortSignal) => Promise<void>;
}

/**
 * Loads the file of `--client`. It has no system if it only has settings for a known database. Throws
 * FaultlineError `bad-client` (usage), which says what to change.
 */
export async function loadClientFile(path: string): Promise<LoadedFile> {
  const hide = clientHider(path);
  try {
    const file = readExports(path, await imported(path));
    const { choice, traits, unused, primary, admin } = file;
    const { source, warning } = file.status;
    const system = Object.keys(file.workloads).length === 0 ? undefined : systemOf(file);
    const status = source && new FileStatus(path, source, primary !== undefined);
    const adminCalls = admin && ((port: string) => fileCalls(path, admin, port));
    return {
      choice,
      traits,
      unused,
      tryOut: (run, copyId, signal) => tryFile(file, run, copyId, signal),
      ...defined({ system, status, adminCalls, warning }),
    };
  } catch (error) {
    if (!isUsageError(error)) throw error;
    throw mistake(`${path}: ${hide(error.message)}`, error.hint ?? 'Correct the name.');
  }
}

async function imported(path: string): Promise<Readonly<Record<string, unknown>>> {
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true)
    throw mistake('there is no such file', 'Pass the path of a client file. faultline init compose writes one.');
  if (!/^\.[mc]?[jt]s$/.test(extname(path)))
    throw mistake(
      'a client file must be JavaScript or TypeScript',
      "For another language, write a client.mjs with: export const command = ['python3', 'client.py'];",
    );
  // Top-level code may wait for a server that never answers.
  const limit = new AbortController();
  using _timer = setTimeout(() => limit.abort(new Error(`it is still waiting after ${LOAD_S} s`)), LOAD_S * 1000);
  try {
    return await heeding(limit.signal, importScript(resolve(path)));
  } catch (error) {
    const message = messageOf(error);
    const missing = /^Cannot find (?:package|module) '((?:@[\w.-]+\/)?\w[\w.-]*)/.exec(message)?.[1];
    if (missing !== undefined)
      throw mistake(
        `the package ${missing} is not installed`,
        `In ${dirname(resolve(path))}, run: npm install ${missing}`,
      );
    if (/^(module|exports) is not defined/.test(message))
      throw mistake('an ES module cannot use module.exports', 'Write export default { read, write } instead.');
    const syntax = /([^/\n]+:\d+):\d+: ERROR: (.*)/.exec(message);
    if (syntax?.[2]?.includes('\uFFFD')) throw mistake('it is not UTF-8 text', 'Save it as UTF-8 instead of UTF-16.');
    if (syntax !== null) throw mistake(`${syntax[2]} (${syntax[1]})`, 'Fix this syntax error.');
    throw mistake(
      `it cannot be loaded: ${messageWithPlace(error)}`,
      'Check its imports and top-level code. Connect in connect({ host, port }), because no node runs yet.',
    );
  }
}
