import { readFile, readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { Random, type Disk, type Node } from '../src/internal.js';
import { tracerSupport } from '../clusters/shared/disks/tracer.js';
import { drawLuck } from './disk/damage-kinds.js';
import { diskNemesis } from './disk/index.js';
import { killNemesis } from './kill/index.js';
import { powerNemesis } from './power/index.js';
import { AtWork, TestRun } from './testing/run.js';

const ORDER = ['n2', 'n3', 'n1'];
const DATA = Buffer.from('0123456789');

let test: TestRun;
let disk: AtWork;
let kill: AtWork;

beforeEach(async () => {
  test = await TestRun.start(3, ['slow-disk']);
  for (const node of test.run.cluster.nodes) {
    await writeFile(join(node.dataDir, 'log'), DATA);
    await writeFile(join(node.dataDir, '.hidden'), 'not for programs');
  }
  disk = new AtWork(diskNemesis, test.run);
  kill = new AtWork(killNemesis, test.run);
});

afterEach(async () => {
  await test[Symbol.asyncDispose]();
});

function contentOf(node: Node): Promise<Buffer> {
  return readFile(join(node.dataDir, 'log'));
}

/** Makes the node's program verify its log at startup and exit if it has changed. */
async function careful(node: Node): Promise<void> {
  await node.signal('SIGKILL');
  const check = 'test "$(cat log)" = 0123456789 || { echo the log is damaged; exit 65; }';
  const port = String(node.listen('peer').port);
  await node.start({
    argv: [
      'sh',
      '-c',
      `${check}; exec "$0" -e 'require("net").createServer((s) => s.resume().on("error", ` +
        `() => {})).listen(Number(process.argv[1]), "127.0.0.1")' ${port}`,
      process.execPath,
    ],
    logFile: 'node.log',
  });
}

describe('damage to durable data', () => {
  it.each([
    [
      'bit-flip',
      { file: 0, place: 0.35, bit: 1 },
      { file: 'log', bytes: 10, offset: 3, bit: 1 },
      'bit 1 of byte 3 of log changed',
      'log restored',
    ],
    [
      'truncate',
      { file: 0, place: 0.7 },
      { file: 'log', bytes: 10, cut: 4 },
      '4 of the 10 bytes of log cut off',
      'log restored',
    ],
    ['lost-directory', { file: 0 }, { files: ['log'] }, 'log removed', 'its files were restored'],
  ])('%s: is recorded exactly, refused by the node, and undone', async (kind, luck, detail, words, undone) => {
    const node = test.node('n2');
    await careful(node);
    expect(await disk.start({ kind, order: ORDER, luck: [luck] })).toEqual({
      kind,
      targets: ['n2'],
      refused: ['n2'],
      damage: { n2: detail },
    });
    expect(await node.state()).toBe('stopped');
    if (kind !== 'lost-directory') expect((await contentOf(node)).equals(DATA)).toBe(false);
    expect(await disk.stop()).toMatchObject({
      effect: { observed: true, evidence: `n2: ${words}; does not start (exit code 65: the log is damaged)` },
      healed: { observed: true, evidence: `n2: ${undone}; running and answering again` },
    });
    expect(await contentOf(node)).toEqual(DATA);
    expect(test.run.cluster.unexpectedExits()).toEqual([]);
  });

  it('that the node ignores is reported as such, and still undone', async () => {
    await disk.start({ kind: 'bit-flip', order: ORDER, luck: [{ file: 0, place: 0, bit: 0 }] });
    expect(await test.node('n2').state()).toBe('running');
    expect(await disk.stop()).toMatchObject({
      effect: { observed: false, evidence: 'n2: bit 0 of byte 0 of log changed; answers despite the damage' },
      healed: { observed: true },
    });
    expect(await contentOf(test.node('n2'))).toEqual(DATA);
  });

  it.each([
    ['bit-flip', { file: 0, place: 0, bit: 0 }, '!0123456789'],
    ['truncate', { file: 0, place: 0 }, '012345678 and more'],
  ])('%s that the program has overwritten is left alone', async (kind, luck, now) => {
    await disk.start({ kind, order: ORDER, luck: [luck] });
    await writeFile(join(test.node('n2').dataDir, 'log'), now);
    expect((await disk.stop()).healed).toEqual({
      observed: true,
      evidence: 'n2: log was overwritten; running and answering again',
    });
    expect((await contentOf(test.node('n2'))).toString()).toBe(now);
  });

  it('discards the files of a node that started over as a new one', async () => {
    const node = test.node('n2');
    for (let round = 0; round < 2; round++) {
      await disk.start({ kind: 'lost-directory', order: ORDER });
      await writeFile(join(node.dataDir, 'log'), 'a new life');
      await writeFile(join(node.dataDir, 'more'), 'of it');
      await disk.stop();
      expect(await contentOf(node)).toEqual(DATA);
      expect((await readdir(node.dataDir)).filter((name) => !name.startsWith('.'))).toEqual(['log']);
      expect(await readFile(join(node.dataDir, '.hidden'), 'utf8')).toBe('not for programs');
    }
  });

  it.each(['bit-flip', 'truncate', 'lost-directory'])('%s spares a file that was uploaded', async (kind) => {
    const node = test.node('n2');
    const program = join(node.dataDir, 'a-program');
    await node.upload(join(node.dataDir, '.hidden'), program);
    await disk.start({ kind, order: ORDER, luck: [{ file: 0, place: 0, bit: 0 }] });
    expect(await readFile(program, 'utf8')).toBe('not for programs');
    await writeFile(join(node.dataDir, 'more'), 'data');
    await disk.stop();
    expect([await readFile(program, 'utf8'), await contentOf(node)]).toEqual(['not for programs', DATA]);
  });

  it('stays active, with its node down, until it can be undone', async () => {
    const node = test.node('n2');
    await careful(node);
    await disk.start({ kind: 'truncate', order: ORDER, luck: [{ file: 0, place: 0 }] });
    const patch = node.disk.patch.bind(node.disk);
    node.disk.patch = () => Promise.reject(new Error('no space'));
    expect((await disk.stop()).healed).toEqual({ observed: false, evidence: 'n2: could not be repaired: no space' });
    expect(await kill.start({ kind: 'all', order: ORDER })).toMatchObject({ killed: ['n1', 'n3'] });
    node.disk.patch = patch;
    await kill.stop();
    expect(await node.state()).toBe('stopped');
    expect(await disk.heal()).toMatchObject([{ healed: { observed: true } }]);
    expect(await contentOf(node)).toEqual(DATA);
  });
});

describe('a disk without data', () => {
  it.each(['bit-flip', 'truncate', 'lost-directory', 'torn-tail'])('%s has no effect, and says why', async (kind) => {
    await rm(join(test.node('n2').dataDir, 'log'));
    await disk.start({ kind, order: ORDER });
    const evidence = expect.stringMatching(/^n2: .*holds none of its data$/) as unknown;
    expect(await disk.stop()).toMatchObject({ effect: { observed: false, evidence }, obstacle: evidence });
  });

  it.each([
    ['full-disk', 'fill', { isFutile: true }, 'n2: untouched'],
    ['fsync-error', 'failSync', {}, undefined],
  ] as const)('%s does not count just because the program exits', async (kind, method, more, obstacle) => {
    const node = test.node('n2');
    node.disk[method] = async () => ({
      by: 'test',
      end: async () => ({ observed: false, evidence: 'untouched', ...more }),
    });
    await disk.start({ kind, order: ORDER });
    await node.signal('SIGKILL');
    Object.assign(test.run.system, {
      ready: () => test.eventually('n2', async () => (await node.state()) === 'running'),
    });
    const end = await disk.stop();
    expect([end.effect.observed, end.obstacle]).toEqual([false, obstacle]);
    expect(end.effect.evidence).toContain('; ended');
  });
});

/** Makes the next disk change fail, either after or instead of being applied. */
function failNext(disk: Disk, { after }: { readonly after: boolean }, message: string): void {
  const [patch, truncate, rename] = [disk.patch.bind(disk), disk.truncate.bind(disk), disk.rename.bind(disk)];
  const failing = async (work: () => Promise<void>): Promise<void> => {
    Object.assign(disk, { patch, truncate, rename });
    if (after) await work();
    throw new Error(message);
  };
  disk.patch = (...args) => failing(() => patch(...args));
  disk.truncate = (...args) => failing(() => truncate(...args));
  disk.rename = (...args) => failing(() => rename(...args));
}

describe('interrupted damage', () => {
  it.each(['bit-flip', 'truncate', 'lost-directory'])(
    '%s: is undone if it was applied but reported as failed',
    async (kind) => {
      const node = test.node('n2');
      failNext(node.disk, { after: true }, 'the answer was lost');
      await expect(disk.start({ kind, order: ORDER, luck: [{ file: 0, place: 0 }] })).rejects.toThrow(
        'the answer was lost',
      );
      expect(await node.state()).toBe('stopped');
      const heal = async (): Promise<boolean> => (await disk.heal()).every(({ healed }) => healed.observed);
      expect((await heal()) || (await heal())).toBe(true);
      expect(await contentOf(node)).toEqual(DATA);
      expect(await test.states()).toEqual(['running', 'running', 'running']);
    },
  );

  it('needs no undoing if nothing was changed', async () => {
    const node = test.node('n2');
    for (const kind of ['bit-flip', 'truncate', 'lost-directory']) {
      failNext(node.disk, { after: false }, 'the request was lost');
      await expect(disk.start({ kind, order: ORDER, luck: [{ file: 0, place: 0 }] })).rejects.toThrow(
        'the request was lost',
      );
      expect(await disk.heal()).toMatchObject([{ healed: { observed: true } }]);
      expect(await contentOf(node)).toEqual(DATA);
    }
  });
});

it('a system that ignores its abort signal does not block a fault', async () => {
  const patience = new AbortController();
  let began = NaN;
  await disk.start({ kind: 'torn-tail', order: ORDER });
  const ready = () => new Promise(() => setImmediate(() => ((began = performance.now()), patience.abort())));
  Object.assign(test.run.system, { ready });
  expect(await disk.running.heal(patience.signal)).toMatchObject([
    { healed: { observed: false, evidence: expect.stringContaining('does not answer') as unknown } },
  ]);
  expect(performance.now() - began).toBeLessThan(5000);
});

describe('a torn tail', () => {
  // The shortest has 16 bytes of header and an empty list.
  it('that repeats the head of a log is shorter than any whole record of the bundled systems', () => {
    const random = Random.fromSeed(1);
    const repeated = Array.from({ length: 500 }, () => drawLuck('torn-tail', random).tail).filter(
      (tail) => typeof tail === 'number',
    );
    expect(repeated.length).toBeGreaterThan(100);
    expect(Math.max(...repeated)).toBe(17);
  });

  it.each([
    ['ffff', 'ffff'],
    [3, Buffer.from('012').toString('hex')],
  ])('%j is left at the end of the log, for the node to cope with', async (tail, hex) => {
    Object.assign(test.run.system, { appendOnlyFiles: () => ['log'] });
    expect(await disk.start({ kind: 'torn-tail', order: ORDER, luck: [{ file: 0, tail }] })).toMatchObject({
      damage: { n2: { file: 'log', bytes: 10, tail: hex } },
    });
    expect(await disk.stop()).toMatchObject({
      effect: { observed: true, evidence: expect.stringMatching(/at the end of log; answers$/) as unknown },
      healed: { observed: true },
    });
    expect((await contentOf(test.node('n2'))).toString('hex')).toBe(DATA.toString('hex') + hex);
  });

  it('counts as a crash if the node cannot handle it', async () => {
    Object.assign(test.run.system, { appendOnlyFiles: () => ['log'] });
    await careful(test.node('n2'));
    await disk.start({ kind: 'torn-tail', order: ORDER, luck: [{ file: 0, tail: 'ff' }] });
    expect((await disk.stop()).healed).toEqual({
      observed: false,
      evidence: 'n2: started, but ended: exit code 65: the log is damaged',
    });
    expect(test.run.cluster.unexpectedExits()).toMatchObject([{ node: 'n2', code: 65 }]);
  });
});

describe.skipIf(!tracerSupport().ok)('a disk that is slow or fails', () => {
  it('has no effect on a node that never syncs, and leaves it running', async () => {
    for (const kind of ['slow-fsync', 'fsync-error']) {
      expect(await disk.start({ kind, order: ORDER, delayMs: 50 })).toMatchObject({
        kind,
        targets: ['n2'],
        by: 'strace',
      });
      expect(await disk.stop()).toMatchObject({
        effect: { observed: false },
        healed: { observed: true, evidence: 'n2: running and answering' },
      });
    }
    expect(await test.states()).toEqual(['running', 'running', 'running']);
    expect(test.run.cluster.unexpectedExits()).toEqual([]);
  });

  it('stops being slow when its node is killed', async () => {
    await disk.start({ kind: 'slow-fsync', order: ORDER, delayMs: 50 });
    await kill.start({ kind: 'one', order: ORDER });
    expect(await disk.stop()).toMatchObject({ healed: { observed: true, evidence: 'n2: stopped by another fault' } });
    expect(await kill.stop()).toMatchObject({ healed: { observed: true } });
  });

  it('restarts a program that exited even though injection reported an error', async () => {
    const node = test.node('n2');
    node.disk.failSync = async () => {
      await node.signal('SIGKILL');
      throw new Error('the answer was lost');
    };
    expect(await disk.start({ kind: 'fsync-error', order: ORDER })).toEqual({ kind: 'fsync-error', targets: ['n2'] });
    expect(await node.state()).toBe('running');
    expect(await kill.start({ kind: 'one', order: ORDER })).toMatchObject({ killed: ['n2'] });
    await kill.stop();
    expect(await disk.stop()).toMatchObject({ effect: { observed: false } });
  });

  it('does not make fsync fail on a reserved node', async () => {
    await kill.start({ kind: 'all', order: ORDER });
    expect(await disk.start({ kind: 'fsync-error', order: ORDER })).toEqual({ kind: 'fsync-error', targets: ['n2'] });
    expect(await disk.stop()).toMatchObject({
      effect: { observed: false, evidence: 'n2: held by the nemesis kill' },
      healed: { observed: true },
    });
    await kill.stop();
  });
});

describe('power', () => {
  it('discards unsynced data after the program exits, and restarts it', async () => {
    const seen: string[] = [];
    Object.assign(test.run.system, {
      powerLoss: async (node: Node) => (seen.push(`${node.name} ${await node.state()}`), 'lost 3 bytes'),
    });
    const power = new AtWork(powerNemesis, test.run);
    expect(await power.start({ kind: 'majority', order: ORDER })).toMatchObject({ unpowered: ['n2', 'n3'] });
    expect(seen.sort()).toEqual(['n2 stopped', 'n3 stopped']);
    expect(await power.stop()).toMatchObject({
      effect: { observed: true, evidence: 'n2, n3: lost 3 bytes' },
      healed: { observed: true },
    });
  });
});

it('kill, power and disk together never start a reserved node, and leave all nodes intact', async () => {
  const inHand = new Set<string>();
  Object.assign(test.run.system, {
    powerLoss: async (node: Node) => {
      inHand.add(node.name);
      await test.run.clock.sleep(30);
      expect(await node.state()).toBe('stopped');
      inHand.delete(node.name);
      return 'lost nothing';
    },
  });
  for (const node of test.run.cluster.nodes) {
    const restart = node.restart.bind(node);
    node.restart = async (options) => {
      expect(inHand.has(node.name)).toBe(false);
      await restart(options);
    };
  }
  const power = new AtWork(powerNemesis, test.run);
  for (let round = 0; round < 5; round++) {
    const order = [...ORDER.slice(round % 3), ...ORDER.slice(0, round % 3)];
    await Promise.all([
      kill.start({ kind: 'majority', order }),
      power.start({ kind: 'all', order }),
      disk.start({ kind: 'truncate', order, luck: [{ file: 0, place: 0.5 }] }),
    ]);
    await Promise.all(
      round % 2 === 0 ? [kill.stop(), power.stop(), disk.stop()] : [disk.heal(), kill.heal(), power.heal()],
    );
    expect(await test.states()).toEqual(['running', 'running', 'running']);
    for (const node of test.run.cluster.nodes) expect(await contentOf(node)).toEqual(DATA);
  }
  expect(test.run.cluster.unexpectedExits()).toEqual([]);
}, 60_000);
