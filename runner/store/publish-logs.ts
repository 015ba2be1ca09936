/*
 * Many nodes write their logs themselves, and a server may log a token before faultline has seen it. So the logs stay
 * in the run's private folder, and are filtered and copied to the results when the run ends. Each secret is overwritten
 * in place, because the recorded sizes that place a line among the faults must still fit.
 */
import {
  closeSync,
  createReadStream,
  existsSync,
  fstatSync,
  openSync,
  readSync,
  writeSync,
  type PathLike,
} from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { messageOf } from '../../src/errors.js';
import { maskedBytes } from '../../src/secrets/hide.js';
import { knownSecrets } from '../../src/secrets/known.js';
import { MEBIBYTE } from '../../src/text-file.js';
import { learnSecretsOfFile, mayHoldSecrets } from '../shared/code-secrets.js';
import { SIZES_FILE } from './log-growth.js';
import { logFilesOf, serviceLogsOf } from './node-logs.js';
import { FILES } from './run-folder.js';

const NEWLINE = 0x0a;
/** The pieces of a line that is too long to read at once overlap by this much. */
const OVERLAP_BYTES = 8192;

export interface Published {
  readonly hadSecrets: boolean;
  /** A line for each log that could not be filtered or copied. */
  readonly troubles: readonly string[];
}

/** Copies the logs of a private folder to the run's folder, with asterisks for their secrets. It may be repeated. */
export async function publishLogs(privateDir: string, runDir: string): Promise<Published> {
  const logs = logFilesOf(privateDir, 'private');
  const sizes = [...new Set(logs.map(({ node }) => `nodes/${node}/${SIZES_FILE}`))]
    .map((path) => ({ path, file: join(privateDir, path) }))
    .filter(({ file }) => existsSync(file));
  knownSecrets().addEnvironment();
  // An adapter may have put a node's settings among its logs.
  for (const { file, name } of logs)
    if (mayHoldSecrets(name) && !name.endsWith('.json')) learnSecretsOfFile(String(file));
  let hadSecrets = false;
  const troubles: string[] = [];
  for (const { path, file } of [...logs, ...sizes, ...serviceLogsOf(privateDir, 'private')]) {
    try {
      const { hasMasked, size } = maskFile(file);
      hadSecrets ||= hasMasked;
      await mkdir(dirname(join(runDir, path)), { recursive: true });
      // What a node has appended meanwhile is not filtered.
      await writeFile(join(runDir, path), size === 0 ? '' : createReadStream(file, { end: size - 1 }));
    } catch (error) {
      const isRotated = !existsSync(file);
      if (!isRotated) troubles.push(`${path} is only in ${privateDir}: ${messageOf(error)}`);
    }
  }
  try {
    // Its lines were filtered, but only for the secrets that were known by then.
    if (existsSync(join(runDir, FILES.log)) && maskFile(join(runDir, FILES.log)).hasMasked) hadSecrets = true;
  } catch (error) {
    troubles.push(`${FILES.log} may still contain secrets: ${messageOf(error)}`);
  }
  return { hadSecrets, troubles };
}

/** Filters the first `size` bytes, which are all that the file had at the start. */
export function maskFile(path: PathLike): { readonly hasMasked: boolean; readonly size: number } {
  const file = openSync(path, 'r+');
  using _closing = { [Symbol.dispose]: () => closeSync(file) };
  const { size } = fstatSync(file);
  const buffer = Buffer.allocUnsafe(MEBIBYTE);
  let hasMasked = false;
  for (let position = 0; position < size;) {
    const length = readSync(file, buffer, 0, buffer.length, position);
    const isLast = length < buffer.length;
    const wholeLines = isLast ? length : buffer.lastIndexOf(NEWLINE) + 1;
    const masked = maskedBytes(buffer.subarray(0, wholeLines || length));
    if (masked !== undefined) {
      writeSync(file, masked, 0, masked.length, position);
      hasMasked = true;
    }
    if (isLast) break;
    position += wholeLines || length - OVERLAP_BYTES;
  }
  return { hasMasked, size };
}
