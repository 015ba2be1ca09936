/** Learns the secrets in the files that users' modules read, and hides those in what they print past the streams. */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { fileURLToPath } from 'node:url';
import { isCalledByFaultline, type Hook } from '../../src/fence/callers.js';
import { gateChildren } from '../../src/fence/child-gate.js';
import { maskedBytes } from '../../src/secrets/hide.js';
import { knownSecrets } from '../../src/secrets/known.js';
import { learnSecretsOfFile, mayHoldSecrets } from './code-secrets.js';

const PACKAGES = /[/\\]node_modules[/\\]|package(-lock)?\.json$/;
/** A client that reads more files than these reads data. */
const MAX_FILES = 1000;

const searched = new Set<string>();
let isWatching = false;

export function watchModuleIo(): void {
  if (isWatching) return;
  isWatching = true;
  gateChildren();
  const { readFile, readFileSync, write, writeSync, promises } = fs;
  Object.assign(promises, { readFile: learning(promises.readFile) });
  Object.assign(fs, { readFile: learning(readFile), readFileSync: learning(readFileSync) });
  // Fast loggers such as pino write to the descriptor.
  Object.assign(fs, { write: masking(write), writeSync: masking(writeSync) });
  syncBuiltinESMExports();
}

function learning(read: Hook): Hook {
  return new Proxy(read, {
    apply: function hook(target, self, args: unknown[]): unknown {
      const path = args[0] instanceof URL && args[0].protocol === 'file:' ? fileURLToPath(args[0]) : args[0];
      if (typeof path === 'string' && isWorthALook(path) && !isCalledByFaultline(hook)) {
        searched.add(path);
        learnSecretsOfFile(path);
      }
      return Reflect.apply(target, self, args);
    },
  });
}

function isWorthALook(path: string): boolean {
  if (searched.has(path) || searched.size >= MAX_FILES || PACKAGES.test(path)) return false;
  return mayHoldSecrets(path) && fs.existsSync(path);
}

/** The text keeps its length, because the caller counts the bytes that were written. */
function masking(write: Hook): Hook {
  return new Proxy(write, {
    apply(target, self, args: unknown[]): unknown {
      const [fd, data] = args;
      return Reflect.apply(target, self, fd === 1 || fd === 2 ? args.with(1, masked(data)) : args);
    },
  });
}

function masked(data: unknown): unknown {
  knownSecrets().addEnvironment();
  if (typeof data === 'string') return maskedBytes(Buffer.from(data))?.toString() ?? data;
  return data instanceof Uint8Array ? (maskedBytes(Buffer.from(data)) ?? data) : data;
}
