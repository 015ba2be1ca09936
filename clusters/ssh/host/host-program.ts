import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { messageOf } from '../../../src/internal.js';
import { attach } from './attach.js';
import { examine, examineRequestSchema } from './examine.js';
import { readConfig } from './folder.js';
import { keep } from './keep.js';
import { TOOLS_PATH } from './root.js';
import { sweep, sweepRequestSchema } from './sweep.js';

/**
 * The program that faultline runs on an SSH host. It is installed under `programs` in the run's folder, and uses the
 * run's folder as its working directory. `examine` and `sweep` read a request from standard input and print one line of
 * JSON.
 */
async function main(what: string | undefined): Promise<void> {
  process.chdir(dirname(dirname(fileURLToPath(import.meta.url))));
  // The keeper inherits its PATH from `attach`.
  if (what !== 'keep') process.env['PATH'] = `${process.env['PATH'] ?? ''}:${TOOLS_PATH}`;
  switch (what) {
    case 'attach':
      return attach(process.argv[3] ?? '');
    case 'keep': {
      const config = readConfig('.');
      if (config === undefined) throw new Error("there is no configuration in the run's folder");
      return keep(config);
    }
    case 'examine':
      return print(await examine(examineRequestSchema.parse(JSON.parse(await input()))));
    case 'sweep':
      return print(await sweep(sweepRequestSchema.parse(JSON.parse(await input()))));
    default:
      throw new Error(`${what ?? 'nothing'}: no such command`);
  }
}

/** Starts a new line in case the login shell has printed something. */
function print(value: unknown): void {
  process.stdout.write(`\n${JSON.stringify(value)}\n`);
}

async function input(): Promise<string> {
  const chunks: Buffer[] = [];
  for await (const chunk of process.stdin) chunks.push(chunk as Buffer);
  return Buffer.concat(chunks).toString('utf8');
}

await main(process.argv[2]).catch((error: unknown) => {
  process.stderr.write(`${messageOf(error)}\n`);
  process.exitCode = 1;
});
