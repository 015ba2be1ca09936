// @module-tag waiting
// The check for hidden errors after the load, for a log and for clients that may have a way around the relays.
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { describe, it, type TestContext } from 'vitest';
import { EXIT } from '../../src/errors.js';
import { transactionalLog } from '../../targets/client-file/testing/transactional-log.js';
import { pythonClient } from '../fixtures/programs/setting.js';
import { faultline, scratchFolder } from '../support/command.js';

type Operations = Readonly<Record<string, (...args: never[]) => unknown>>;

const { folder, file } = scratchFolder();
const helper = (name: string): string => join(import.meta.dirname, '../fixtures/unscripted', name);
const IMPORTS = `import { failed } from 'faultline';
  import { connect as dial } from ${JSON.stringify(helper('driver.mjs'))};`;
const AS_ABORT = `.catch(() => { throw failed('aborted'); })`;
let count = 0;

/** Starts two nodes that share their data and speak the protocol of the driver. Returns their addresses. */
async function startNodes(operationsFor: (socket: Socket) => Operations, test: TestContext): Promise<string> {
  const servers = [1, 2].map(() =>
    createServer({ noDelay: true }, (socket) => {
      const operations = operationsFor(socket);
      createInterface({ input: socket })
        .on('error', () => socket.destroy())
        .on('line', (line) => {
          const [f, ...args] = JSON.parse(line) as [string, ...never[]];
          socket.write(`${JSON.stringify(operations[f]?.(...args) ?? null)}\n`);
        });
    }).listen(0, '127.0.0.1'),
  );
  test.onTestFinished(() => servers.forEach((server) => server.close()));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  return servers.map((server) => `127.0.0.1:${(server.address() as AddressInfo).port}`).join();
}

async function run(at: string, client: string, ...flags: readonly string[]) {
  const common = ['--at', at, '--client', client, '--time', '1s', '--results', join(folder, `results${count++}`)];
  const { exitCode, stdout, stderr } = await faultline('test', ...common, ...flags);
  return { exitCode, output: `${stdout} ${stderr}`.replaceAll(/\s+/g, ' ') };
}

describe.concurrent('the client of a log', { timeout: 120_000 }, () => {
  async function testLog(
    bodies: { readonly begin?: string; readonly txn?: string; readonly poll?: string },
    test: TestContext,
    cutsEvery = 0,
  ) {
    const log = transactionalLog();
    let polls = 0;
    const at = await startNodes((socket) => {
      const db = log.connect({ port: 0 });
      socket.on('close', () => log.close(db));
      return {
        send: (key: string, value: number) => log.send(db, key, value),
        join: (keys: string[], group: string) => log.join(db, keys, group),
        txn: (steps: Parameters<typeof log.txn>[1]) => log.txn(db, steps),
        poll(key: string, offset: number) {
          if (/-p\d$/.test(key) && ++polls % cutsEvery === 0) socket.destroy();
          return log.poll(db, key, offset);
        },
      };
    }, test);
    const source = `${IMPORTS} export const connect = dial, log = {
      send: (db, key, value) => db.ask('send', key, value),
      join: (db, keys, group) => db.ask('join', keys, group),
      poll: (db, key, offset) => db.ask('poll', key, offset)${bodies.poll ?? ''},
      async txn(db, steps) {
        await db.ask('begin')${bodies.begin ?? ''};
        return db.ask('txn', steps)${bodies.txn ?? ''};
      } };`;
    return run(at, file(`log${count++}.mjs`, source));
  }

  it('is refused if its txn takes a commit without an answer for an abort', async (test) => {
    const { exitCode, output } = await testLog({ txn: AS_ABORT }, test);
    test.expect(output).toContain('txn hides errors: it reported a rollback');
    test.expect(exitCode).toBe(EXIT.usage);
  });

  it('is refused if its txn reports a success without an answer', async (test) => {
    const { exitCode, output } = await testLog(
      { begin: '.catch(() => null)', txn: '.catch(() => steps.map(() => null))' },
      test,
    );
    test.expect(output).toContain('txn hides errors: it reported a result');
    test.expect(exitCode).toBe(EXIT.usage);
  });

  it('passes if its poll returns nothing after an error, although connections break', async (test) => {
    const { exitCode, output } = await testLog({ begin: AS_ABORT, poll: '.catch(() => [])' }, test, 20);
    test.expect(exitCode, output).toBe(EXIT.valid);
  });
});

describe.concurrent('a client on several nodes', { timeout: 120_000 }, () => {
  async function testSeats(client: string, test: TestContext) {
    const sold = new Set<string>();
    const book = (key: string): boolean => !sold.has(key) && sold.add(key).has(key);
    const at = await startNodes(({ localPort }) => ({ book, advertise: () => localPort }), test);
    return run(at, client, '--plugin', helper('seats.mjs'), '--concurrency', '2');
  }
  const discovering = (ending: string): string =>
    file(
      `discovering${count++}.mjs`,
      `${IMPORTS} export async function connect(node) {
        const seed = await dial(node);
        return dial({ host: node.host, port: await seed.ask('advertise').finally(seed.close) });
      }
      export const book = (db, key) => db.ask('book', key)${ending};`,
    );
  const program = (args: string): string => file(`program${count++}.py`, pythonClient('two_addresses', args));

  it.for([
    ['its driver finds the nodes by itself', () => discovering('.catch(() => false)')],
    ['it is a program', () => program('fails_over=False')],
  ] as const)('is refused for hiding errors even if %s', async ([, client], test) => {
    const { exitCode, output } = await testSeats(client(), test);
    test.expect(output).toContain('book hides errors');
    test.expect(exitCode).toBe(EXIT.usage);
  });

  it.for([
    ['its driver finds the nodes by itself', () => discovering('')],
    ['it is a program that fails over to an address that it has learned', () => program('fails_over=True')],
  ] as const)('passes if %s', async ([, client], test) => {
    const { exitCode, output } = await testSeats(client(), test);
    test.expect(exitCode, output).toBe(EXIT.valid);
  });
});
