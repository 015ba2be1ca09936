import { join } from 'node:path';
import { describe, it, type ExpectStatic } from 'vitest';
import { EXIT } from '../../src/errors.js';
import { faultline, scratchFolder } from '../support/command.js';
import { CORRECT, LIBERTIES, SLIPS, type Expected, type Slip } from '../fixtures/slips/table.js';
import { longIf } from '../support/long-runs.js';

type Form = 'adapter' | 'client file';
type Client = Slip & { readonly isTrusted?: true };

const SERVER = join(import.meta.dirname, '../fixtures/slips/server.mjs');
const FORMS: readonly Form[] = ['adapter', 'client file'];
const { folder, file } = scratchFolder();
let fileCount = 0;

/** The same functions serve as a client file and, behind `defineSystem`, as an adapter. */
function argumentsFor(form: Form, slip: Client, moods: readonly string[]): readonly string[] {
  const { connect, read, write, cas } = { ...CORRECT, ...slip };
  const client = file(
    `client${fileCount++}.mjs`,
    `import { failed } from 'faultline';
    import { AsyncLocalStorage } from 'node:async_hooks';
    const unseen = AsyncLocalStorage.snapshot();
    async function ask({ host, port, isUnseen }, method, key, body, signal) {
      const send = () => fetch('http://' + host + ':' + port + '/' + key, { method, body, signal });
      return isUnseen ? unseen(send) : send();
    }
    const timeout = (ms) => AbortSignal.timeout(ms);
    async function sure(response) {
      if (!response.ok) throw new Error('status ' + response.status);
      return response.text();
    }
    export const trustClient = ${slip.isTrusted === true};
    export function connect({ host, port }) { ${connect} }
    export async function read(db, key) { ${read} }
    export async function write(db, key, value) { ${write} }
    export async function cas(db, key, from, to) { ${cas} }`,
  );
  const adapter = file(
    `adapter${fileCount++}.mjs`,
    `import { defineSystem } from 'faultline';
    import * as file from ${JSON.stringify(client)};
    export default defineSystem({
      name: 'slips',
      workloads: ['register'],
      nodes: 1,
      recoveryMs: 3000,
      trustClient: ${slip.isTrusted === true},
      start(node) {
        const { host, port } = node.listen('client');
        return [process.execPath, ${JSON.stringify(SERVER)}, host, String(port), '${moods.join()}'];
      },
      client: {
        connect: ({ node }) => file.connect(node.endpoint('client')),
        operations: {
          read: (db, { key }) => file.read(db, key),
          write: (db, { key, value }) => file.write(db, key, value),
          cas: (db, { key, value: [from, to] }) => file.cas(db, key, from, to),
        },
      },
    });`,
  );
  return ['--plugin', adapter, ...(form === 'adapter' ? [] : ['--client', client])];
}

function test(form: Form, slip: Client, ...bugs: readonly string[]) {
  const options = ['--nemesis', 'none', '--time', '1s', '--rate', '300', '--seed', '1'];
  const results = ['--results', join(folder, `results${fileCount++}`)];
  return faultline('test', ...argumentsFor(form, slip, [slip.mood ?? 'calm', ...bugs]), ...options, ...results);
}

async function expectNoAccusation(expect: ExpectStatic, form: Form, slip: Slip, expected: Expected): Promise<void> {
  const { exitCode, stderr } = await test(form, slip);
  if (typeof expected === 'string') return expect(exitCode, stderr).toBe(EXIT[expected]);
  expect(stderr.replaceAll(/\s+/g, ' ')).toMatch(expected);
  expect(exitCode, stderr).toBe(EXIT.usage);
}

function describeSlip(form: Form, slip: Slip): void {
  const { expected } = slip;
  const tierOf = (isLong: boolean) => ({ timeout: 60_000, ...(isLong && { tags: 'long' }) });
  // Both forms go through the same trial, so CI gives most slips to one of them.
  const isRepeated = form === 'adapter' && SLIPS.indexOf(slip) > 4;
  it(`${slip.name}, and accuses no correct server`, tierOf(slip.isLong === true || isRepeated), ({ expect }) =>
    expectNoAccusation(expect, form, slip, expected),
  );
  // A client whose mistake is named tests nothing.
  if (typeof expected !== 'string') return;
  it(`${slip.name}, and finds lost writes`, tierOf(slip !== SLIPS[0]), async ({ expect }) => {
    const { exitCode, stderr } = await test(form, slip, 'loses');
    expect(exitCode, stderr).toBe(EXIT.invalid);
  });
}

describe.concurrent.each(FORMS)('the %s', (form) => {
  for (const slip of SLIPS) describeSlip(form, slip);
});

describe.concurrent('an adapter that takes a liberty', () => {
  for (const liberty of LIBERTIES) describeSlip('adapter', liberty);
});

describe.concurrent.each(FORMS)('the trusted %s', { timeout: 60_000 }, (form) => {
  const trusted: Client = { name: 'is trusted', expected: 'valid', isTrusted: true };

  it(
    "leaves it to the load to prove a bug that shows in the trial's first read",
    longIf(form === 'adapter'),
    async ({ expect }) => {
      const { exitCode, stderr } = await test(form, trusted, 'invents');
      expect(exitCode, stderr).toBe(EXIT.invalid);
    },
  );

  it('accuses no server if it returns 0 after a successful cas', async ({ expect }) => {
    const cas = `if (!(await ask(db, 'POST', key, from + ' ' + to)).ok) throw failed('cas-mismatch'); return 0;`;
    const { exitCode, stderr } = await test(form, { ...trusted, cas });
    expect(exitCode, stderr).toBeOneOf([EXIT.usage, EXIT.unknown]);
  });
});
