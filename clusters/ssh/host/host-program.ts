import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { messageOf } from '../../../src/index.js';
import { attach } from './attach.js';
import { examine, examineRequestSchema } from './examine.js';
import { readConfig } from './folder.js';
import { keep } from './keep.js';
import { TOOLS_PATH } from './root.js';
import { sweep, sweepRequestSchema } from './sweep.js';

/**
 * What faultline runs on a host that it reaches over ssh. It lies in the folder `programs` of the run's folder, which
 * is its working directory. All but `attach` and `keep` print one line of JSON; what they need to know is standard
 * input.
 */
async function main(what: string | undefined): Promise<void> {
  process.chdir(dirname(dirname(fileURLToPath(import.meta.url))));
  // The keeper has it from `attach`.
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

/** On a line of its own, whatever the login shell has said before. */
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
