import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { FolderDisk } from '../../clusters/shared/disks/folder-disk.js';
import { realClock, type Node, type ProgramEnd, type Run } from '../../src/internal.js';
import { testRun } from '../../src/plugin/testing/run.js';
import { AtWork } from '../testing/run.js';
import { diskNemesis } from './index.js';

const root = mkdtempSync(join(tmpdir(), 'faultline-damage-'));
afterAll(() => rmSync(root, { recursive: true }));

/** A node whose program is a function that decides whether it starts. Its one file is `data`. */
class StubNode {
  readonly #folder = mkdtempSync(join(root, 'node-'));
  readonly disk = new FolderDisk('node', this.#folder, () => undefined);
  accepts = (_data: string): boolean => true;
  crashes = 0;
  #end: ProgramEnd | undefined;
  #mayEnd = false;

  constructor(readonly name: string) {
    this.data = '1';
  }

  get data(): string {
    return readFileSync(join(this.#folder, 'data'), 'utf8');
  }

  set data(text: string) {
    writeFileSync(join(this.#folder, 'data'), text);
  }

  readonly state = async () => (this.#end === undefined ? 'running' : 'stopped');
  readonly lastEnd = async () => this.#end;
  readonly signal = async () => void (this.#end ??= { code: null, signal: 'SIGKILL', tail: '' } as ProgramEnd);
  readonly expectEnd = (mayEnd: boolean) => void (this.#mayEnd = mayEnd);

  async restart({ mayEnd = false } = {}): Promise<void> {
    [this.#end, this.#mayEnd] = [undefined, mayEnd];
    if (!this.accepts(this.data)) this.exit();
  }

  exit(): void {
    this.#end = { code: 65, signal: null, tail: 'bad page' };
    if (!this.#mayEnd) this.crashes++;
  }
}

/** Three nodes that count up in their files while a fault watches them. */
function setUp(damage: Run['damage'] = 'minority') {
  const nodes = [new StubNode('n1'), new StubNode('n2'), new StubNode('n3')] as const;
  const real = realClock();
  const watch = async (): Promise<void> => nodes.forEach((node) => (node.data = String(Number(node.data) + 1)));
  const clock = Object.assign(realClock(), {
    sleep: (ms: number, signal?: AbortSignal) => (ms === 1000 ? watch() : real.sleep(ms, signal)),
  });
  const ready = async (node: Node): Promise<void> => {
    if ((await node.state()) !== 'running') throw new Error('down');
  };
  const disk = new AtWork(diskNemesis, testRun({ cluster: { nodes }, system: { ready }, clock, damage }));
  const start = (first = 'n1', kind = 'lost-write') =>
    disk.start({ kind, order: [...new Set([first, 'n1', 'n2', 'n3'])] });
  return { n1: nodes[0], disk, start };
}

it.each<[string, (node: StubNode) => unknown, boolean, string, string]>([
  ['never touches it', () => undefined, false, 'did not write to that file', '2'],
  ['writes the file', (node) => (node.data = '7'), true, 'wrote to that file', '7'],
  ['notices it late', (node) => node.exit(), true, 'ended (exit code 65: bad page)', '2'],
])('subtle damage at a node that %s', async (_, work, observed, words, data) => {
  const { n1, disk, start } = setUp();
  expect(await start()).toMatchObject({ damage: { n1: { file: 'data', offset: 0, length: 1 } } });
  expect(n1.data).toBe('1');
  work(n1);
  expect(await disk.stop()).toMatchObject({
    effect: { observed, evidence: expect.stringContaining(`answers despite the damage, and then ${words}`) as unknown },
    healed: { observed: true },
  });
  expect([n1.data, n1.crashes]).toEqual([data, 0]);
  n1.exit();
  expect(n1.crashes).toBe(1);
});

it('a node that has worked around the damage and refuses the original bytes keeps the damaged ones', async () => {
  const { n1, disk, start } = setUp();
  await start();
  n1.accepts = (data) => data === '1';
  expect((await disk.stop()).healed).toEqual({
    observed: true,
    evidence: 'n1: left damaged, because the node refuses the original bytes now; running and answering again',
  });
  expect([n1.data, n1.crashes]).toEqual(['1', 0]);
});

it.each(['at once', 'later'])('a node that empties its file and exits %s gets its data back', async (when) => {
  const { n1, disk, start } = setUp();
  n1.accepts = (data) => {
    if (data !== '2') n1.data = '';
    return data === '2' || when === 'later';
  };
  await start();
  if (when === 'later') n1.exit();
  expect([(await disk.stop()).healed.observed, n1.data, n1.crashes]).toEqual([true, '2', 0]);
});

it('a node that starts on neither version has crashed', async () => {
  const { n1, disk, start } = setUp();
  await start();
  n1.accepts = () => false;
  expect([(await disk.stop()).healed.observed, n1.crashes]).toEqual([false, 1]);
});

it.each([
  ['minority', true, ['n1', 'n1', 'n1']],
  ['majority', true, ['n1', 'n2', 'n1']],
  ['minority', false, ['n1', 'n2', 'n2']],
] as const)('at most a %s ever runs on subtle damage (n1 starts on it: %s)', async (damage, starts, targets) => {
  const { n1, disk, start } = setUp(damage);
  n1.accepts = (data) => starts || data !== '1';
  const hit = [];
  for (const [first, kind] of [['n1'], ['n2'], ['n3', 'bit-flip']]) {
    hit.push((await start(first, kind)).targets?.[0]);
    await disk.stop();
  }
  expect(hit).toEqual(targets);
});
