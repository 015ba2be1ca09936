import { readFileSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { inflateSync } from 'node:zlib';
import { beforeAll, describe, expect, it } from 'vitest';
import { RunFolder } from '../../runner/store/run-folder.js';
import type { StoredResults } from '../../runner/store/schema.js';
import { faultline, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();

/** A power cut in both forms of a nemesis, and appends that are judged by the checker that blames faults. */
const PLUGIN = file(
  'blackout.mjs',
  `import { defineNemesis, defineWorkload, gen } from 'faultline';
const about = { description: 'Cuts the power.', needs: ['kill', 'power-loss'] };
const seen = { observed: true, evidence: 'seen' };

async function blackout(nodes, run) {
  await Promise.all(nodes.map((node) => run.cluster.powerCut(node)));
  return async () => {
    await Promise.all(nodes.map((node) => node.restart()));
    return { effect: seen, healed: seen };
  };
}

export const short = defineNemesis({
  ...about,
  name: 'short',
  stateLabel: 'in the dark',
  kinds: { all: { description: 'All nodes.', count: (n) => n }, huge: { description: 'Never.', minNodes: 9 } },
  start: async ({ nodes }, run) => ({ stop: await blackout(nodes, run) }),
});

export const long = defineNemesis({
  ...about,
  name: 'long',
  kinds: { all: 'All nodes.' },
  create: (run) => {
    const fault = { kind: 'all', targets: run.cluster.nodes.map(({ name }) => name) };
    const undo = [];
    const heal = () => Promise.all(undo.splice(0).map(async (stop) => ({ ...fault, ...(await stop()) })));
    const [start, stop] = [{ f: 'start', value: null }, { f: 'stop', value: null }];
    return {
      generator: () => gen.concat(...[1, 2, 3, 4, 5].flatMap(() => [gen.sleep(1200), start, gen.sleep(200), stop])),
      invoke: async ({ f }) => {
        if (f === 'stop') return (await heal())[0];
        undo.push(await blackout(run.cluster.nodes, run));
        return fault;
      },
      heal,
    };
  },
});

export const append = defineWorkload({
  name: 'append',
  description: 'Appends to one list.',
  operations: { append: 'an element', read: 'the list' },
  generator: () => gen.repeat((context) => ({ f: 'append', key: 0, value: Math.floor(context.draw(0) * 2 ** 31) })),
  final: () => gen.concat(gen.sleep(3000), gen.eachThread({ f: 'read', key: 0, value: null })),
  checkers: [{ checker: 'lost' }],
});`,
);

const COMMON = ['--plugin', PLUGIN, '--nodes', '3'];
const LOSSY = '--cluster sim --workload append --bug skip-fsync --time 8s --rate 20'.split(' ');

function losses({ checkers }: StoredResults): string {
  return checkers
    .flatMap(({ name, anomalies }) => (name === 'lost' ? anomalies.map(({ message }) => message) : []))
    .join('\n');
}

/** The planned faults of `kill` when another nemesis runs beside it. */
async function killsBeside(other: string): Promise<readonly string[]> {
  const faults = ['--seed', '1', '--schedule', 'independent', '--nemesis', `kill,${other}`];
  const { stdout } = await faultline('plan', ...COMMON, ...faults);
  return stdout.split('\n').filter((line) => /^ +[\d.]+ s .*kill/.test(line));
}

describe.each([
  ['short', 'in the dark', '6'],
  ['long', 'killed', '1'],
])('a nemesis from a plug-in in the %s form', { timeout: 60_000 }, (name, label, seed) => {
  const results = join(folder, name);
  let run: RunFolder;

  beforeAll(async () => {
    const own = ['--seed', seed, '--nemesis', name, '--results', results];
    const { exitCode, stderr } = await faultline('test', ...COMMON, ...LOSSY, ...own);
    expect(exitCode, stderr).toBe(1);
    run = RunFolder.open(realpathSync(join(results, 'latest')));
  }, 60_000);

  it('is described in the plan, scheduled and healed', () => {
    expect(run.plan()).toMatchObject({ nemesisTraits: { [name]: { needs: ['kill', 'power-loss'] } } });
    const { faults } = run.results();
    expect(faults.length).toBeGreaterThan(0);
    for (const fault of faults) expect(fault).toMatchObject({ nemesis: name, kind: 'all', healed: { observed: true } });
  });

  it('slows the pace of other faults of programs as a built-in one does', async () => {
    const [kills, crowded, usual] = await Promise.all([name, 'pause', 'partition'].map(killsBeside));
    expect(kills).toEqual(crowded);
    expect(kills).not.toEqual(usual);
  });

  it('is shown in the report as having ended programs', () => {
    const packed = /id="data">([^<]*)/.exec(readFileSync(run.path('report.html'), 'utf8'))?.[1] ?? '';
    const timeline = inflateSync(Buffer.from(packed, 'base64')).toString();
    expect(timeline).toMatch(new RegExp(`"${label} \\(${name} all: [^"]*","killed"`));
  });

  it('is blamed for losing what was acknowledged before it, also by check', async () => {
    expect(losses(run.results())).toContain(`before a fault (${name} all of `);
    const { exitCode, stdout } = await faultline('check', run.dir, '--json');
    expect(exitCode).toBe(1);
    expect(losses(JSON.parse(stdout) as StoredResults)).toBe(losses(run.results()));
  });

  it('is replayed byte for byte', async () => {
    const { exitCode, stderr } = await faultline('replay', run.dir, '--results', results);
    expect(stderr).toContain('the same history, byte for byte');
    expect(exitCode).toBe(1);
  });
});
