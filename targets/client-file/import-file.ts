import { statSync } from 'node:fs';
import { dirname, extname, resolve } from 'node:path';
import { messageOf } from '../../src/errors.js';
import { expectApplication, importFenced } from '../../runner/shared/fence/client-code.js';
import { isBreach } from '../../src/fence/client-fence.js';
import { messageWithPlace } from '../../src/plugin/client-errors.js';
import { stretched } from '../../src/time/timeout-factor.js';
import { heeding } from '../../src/time/within.js';
import { importScript } from '../../runner/registry/import-module.js';
import { packageManagerOf } from '../../runner/shared/package-manager.js';
import type { Exports } from './members.js';
import { mistake } from './mistake.js';

const LOAD_MS = 60_000;
/** The words of Node.js or of Yarn's Plug'n'Play. Its group is the package, and never a drive letter of Windows. */
const MISSING_PACKAGE =
  /^(?:Cannot find (?:package|module) '|Your application tried to access )(?!\w:)((?:@[\w.-]+\/)?\w[\w.-]*)/;

const HINTS = {
  'client file': {
    missing: 'Pass the path of a client file. faultline init compose writes one.',
    language: 'It may also be a program: source code in Go, Java, Python or Rust, a jar, or any executable file.',
    exports: 'Write export default { read, write } instead.',
    connecting: 'Connect in connect({ host, port }), because no node runs yet.',
  },
  'test file': {
    missing: 'Pass the path of a test file. faultline init app drafts one.',
    language: 'The application itself can be in any language. faultline init app drafts a test file for it.',
    exports: 'Write export const tests = { ... } instead.',
    connecting: 'Send requests only from login and from the tests, because the application does not run yet.',
  },
  map: {
    missing: 'Pass the path of a module. Without --map, the refusal of a history shows a draft of one.',
    language: 'A program in another language can pipe its operations to faultline check - instead.',
    exports: 'Write export default (record) => ... instead.',
    connecting: 'Only its function gets the records.',
  },
  model: {
    missing: 'Pass the name of a built-in model, or the path of a module that exports your own.',
    language: 'Export the result of defineModel from a module.',
    exports: 'Write export const model = defineModel({ ... }) instead.',
    connecting: "Import defineModel from 'faultline'.",
  },
};

/** Imports a file that the user has written. Throws a usage error that says why it cannot be loaded. */
export async function importUserFile(path: string, kind: keyof typeof HINTS, instance?: number): Promise<Exports> {
  const hints = HINTS[kind];
  if (statSync(path, { throwIfNoEntry: false })?.isFile() !== true)
    throw mistake('there is no such file', hints.missing);
  if (!/^\.[mc]?[jt]s$/.test(extname(path)))
    throw mistake(`a ${kind} must be JavaScript or TypeScript`, hints.language);
  if (kind === 'test file') expectApplication();
  // Top-level code may wait for a server that never answers.
  const limit = new AbortController();
  const limitMs = stretched(LOAD_MS);
  using _timer = setTimeout(() => limit.abort(new Error(`it is still waiting after ${limitMs / 1000} s`)), limitMs);
  try {
    const load = (): Promise<Exports> => heeding(limit.signal, importScript(resolve(path), instance));
    return await (kind === 'client file' || kind === 'test file' ? importFenced(path, load, () => 'client') : load());
  } catch (error) {
    if (isBreach(error)) throw error;
    const message = messageOf(error);
    const missing = MISSING_PACKAGE.exec(message)?.[1];
    if (missing !== undefined) {
      const folder = dirname(resolve(path));
      const command = `${packageManagerOf(folder).add} ${missing}`;
      throw mistake(`the package ${missing} is not installed`, `In ${folder}, run: ${command}`);
    }
    if (/^(module|exports) is not defined/.test(message))
      throw mistake('an ES module cannot use module.exports', hints.exports);
    const syntax = /([^/\\\n]+:\d+):\d+: ERROR: (.*)/.exec(message);
    if (syntax?.[2]?.includes('\uFFFD')) throw mistake('it is not UTF-8 text', 'Save it as UTF-8 instead of UTF-16.');
    if (syntax !== null) throw mistake(`${syntax[2]} (${syntax[1]})`, 'Fix this syntax error.');
    throw mistake(
      `it cannot be loaded: ${messageWithPlace(error)}`,
      `Check its imports and top-level code. ${hints.connecting}`,
    );
  }
}
