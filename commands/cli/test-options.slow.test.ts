// @module-tag own-process
import { describe, expect, it } from 'vitest';
import { longFlag, optionKey, optionVariable } from '../../src/options/option-spec.js';
import { TEST_OPTION_ROWS, TEST_OPTIONS, type TestOptions } from '../../src/options/test-options.js';
import { run, scratchFolder } from '../../tests/support/command.js';
import { targetOf, useCode } from '../../tests/support/implied-target.js';
import { draftsOf } from '../batch/suite/draft.js';
import { parseSuite } from '../batch/suite/mistakes.js';
import { usePlugins } from '../../runner/registry/registered.js';
import { batchCommand } from '../../runner/run/plan/from-options.js';
import { planRun } from '../../runner/run/plan/plan.js';
import { loadOptions, optionText, type OptionSources } from '../../runner/shared/load-options.js';
import { planSchema } from '../../runner/store/schema.js';
import { commandWith } from './options.js';

const { folder, file } = scratchFolder();
const PLUGIN = file(
  'kill.mjs',
  `import { defineNemesis, gen } from '${new URL('../../dist/src/index.js', import.meta.url).href}';
  export default defineNemesis({
    name: 'kill', description: 'does nothing', needs: [], kinds: { idle: 'does nothing' },
    create: () => ({ generator: () => gen.concat(), invoke: async () => ({ kind: 'idle' }), heal: async () => [] }),
  });`,
);
await usePlugins([PLUGIN]);
const CLIENT = file('client.mjs', 'export const read = (db, key) => 1, write = (db, key, value) => {};');
await useCode({ client: CLIENT });
const APP = file(
  'app.mjs',
  'export const tests = { stock: { actions: { buy() {} }, read() {}, always: () => true } };',
);

/** Runs are only planned here: no host is contacted. */
const SSH = { cluster: 'ssh', hosts: '127.0.0.1:1,127.0.0.1:2' };

/** A non-default value for each option, in suite syntax, and any other options that it requires. */
const SAMPLES: Record<keyof TestOptions, readonly [value: unknown, beside?: object]> = {
  system: ['synod'],
  plugin: [[PLUGIN]],
  cluster: ['sim'],
  compose: [['compose.yml', 'more.yml']],
  attach: ['shop'],
  kube: ['db/app=etcd'],
  helperImage: ['images.example/faultline:1'],
  at: [['127.0.0.1:1', '[::1]:2']],
  service: [['db', 'replica']],
  client: [CLIENT],
  app: [APP],
  tests: [['stock', 'orders']],
  stepping: ['off'],
  start: ['npm run dev -- --hosts a,b'],
  startIn: ['api'],
  yesHarmIt: [true],
  links: ['relays', { cluster: 'local' }],
  tcpBackoff: ['kernel'],
  nodes: [7],
  workload: ['append'],
  promise: ['sequential'],
  statements: [['select', 'update-where'], { cluster: 'local', system: 'postgres', workload: 'predicates' }],
  nemesis: [['partition/leader', 'pause']],
  schedule: [['depose', 'freeze']],
  part: ['2/3', { schedule: 'mixed' }],
  time: ['7s'],
  faultLength: ['1500ms'],
  concurrency: ['3n'],
  rate: [12.5],
  seed: [42],
  runs: [3],
  parallel: [4],
  turn: [2],
  bug: [['local-read']],
  option: [{ q1: 4, reads: 'lease' }],
  callTimeout: ['700ms'],
  adminTimeout: ['5m'],
  timeoutFactor: [4, { cluster: 'local' }],
  livenessBound: [40],
  damage: ['majority'],
  crashPoints: ['off'],
  image: ['debian:12', { cluster: 'docker' }],
  pull: ['never', { cluster: 'docker' }],
  hosts: [SSH.hosts.split(','), { cluster: 'ssh' }],
  sshKey: ['my key', SSH],
  sshJump: ['127.0.0.1:3', SSH],
  sshKnownHosts: ['known', SSH],
  basePort: [20_000],
  results: ['elsewhere'],
  name: ['nightly'],
  suite: ['nightly.yaml'],
  shard: ['2/3'],
  queue: ['redis://127.0.0.1:1'],
  workerTimeout: ['10s'],
  keepData: [true],
  keepRunning: [true],
  about: ['disks', { cluster: 'sim' }],
  jobs: [3],
  keepGoing: [true],
  shrinkLimit: ['20s'],
  budget: ['2m', { runs: '3' }],
  revision: ['v1'],
  failFast: [true],
  lives: [3],
  known: ['assert(a, b) failed'],
  verbose: [true],
  dryRun: [true],
  junit: ['junit.xml'],
  artifact: ['faultline-1'],
  json: [true],
};

const NOTHING: OptionSources = { flags: {}, environment: {} };
const load = (sources: Partial<OptionSources>) => loadOptions(TEST_OPTIONS, { ...NOTHING, ...sources });
// Only the options matter here, so the bundled service stands in for every deployment and application.
const planOf = (options: TestOptions) =>
  planRun(targetOf({ ...options, app: undefined }), options, options.seed ?? 1, 0);

function parseCommand(command: string): TestOptions {
  const words = [...command.matchAll(/'([^']*)'|\S+/g)].map(([word, quoted]) => quoted ?? word);
  return load({ flags: commandWith('test', TEST_OPTIONS).exitOverride().parse(words).opts() });
}

// Consent counts only on the command line: see tests/running-system/deployed.live.test.ts.
describe.each(TEST_OPTION_ROWS.filter(([key]) => key !== 'yesHarmIt'))('the option %s', (key, row) => {
  const [sample, beside] = SAMPLES[key];
  const text = optionText(sample);
  const value = row.parse(text, key);
  const environment = { [optionVariable(row)]: text };

  it('works as a flag, as a variable and in faultline.json', () => {
    expect(optionKey(row)).toBe(key);
    expect(parseCommand(`faultline test ${longFlag(row)} ${sample === true ? '' : `'${text}'`}`)[key]).toEqual(value);
    expect(load({ environment })[key]).toEqual(value);
    const configFile = file(
      'faultline.json',
      JSON.stringify({ [key]: typeof sample === 'object' ? text.split(',') : sample }),
    );
    expect(load({ configFile })[key]).toEqual(value);
  });

  it('works in the defaults, an entry and a matrix of a suite, or is refused there', () => {
    const read = (defaults: object, settings: object): unknown => {
      const entry = { name: 'entry', ...settings };
      const source = { file: 'suite', value: { name: 'suite', defaults, entries: [entry] }, line: () => undefined };
      return draftsOf(source, parseSuite(source), entry, { ...NOTHING, seed: 1 }).drafts[0]?.options[key];
    };
    const setting = { [key]: sample };
    // Plug-ins are loaded for the whole suite, before its entries are read.
    if (key === 'plugin') return expect(() => read(setting, {})).not.toThrow();
    if (row.suiteType === undefined) return expect(() => read(setting, {})).toThrow('an option of the command');
    expect(read(setting, {})).toEqual(value);
    expect(read({}, setting)).toEqual(value);
    expect(read({}, { matrix: { [key]: [sample] } })).toEqual(value);
  });

  it.each(['local', 'sim'])('is kept in the plan and in its command as its row says (%s)', (cluster) => {
    const plan = planOf(load({ flags: { cluster, ...beside, [key]: text } }));
    const stored = planSchema.parse(JSON.parse(JSON.stringify(plan)));
    expect(stored).toEqual(plan);
    if (row.plan !== undefined) expect(stored).toHaveProperty(row.plan.name, value);
    const repeated = parseCommand(plan.command);
    if (row.repeatIn !== undefined) return expect(repeated[key]).toBeUndefined();
    expect(repeated[key]).toBeDefined();
    // The command names the links, so it has no fallback to explain.
    expect({ ...planOf(repeated), linksNote: plan.linksNote }).toEqual(plan);
  });

  it('is kept in the command of a batch as its row says', () => {
    for (const sources of [{ flags: { [key]: text } }, { environment }]) {
      const repeated = parseCommand(batchCommand({ ...NOTHING, ...sources }, 42));
      expect(repeated[key]).toEqual(row.repeatIn === 'none' ? undefined : value);
    }
  });
});

it('stores the defaults that the help names', () => {
  for (const [key, { plan, defaultText, parse }] of TEST_OPTION_ROWS)
    if (plan?.defaultValue !== undefined && defaultText !== undefined)
      expect(parse(defaultText.replace(/, or .*/, ''), key)).toBe(plan.defaultValue);
});

it('does not repeat a switch that the environment turns off', () => {
  expect(batchCommand({ flags: {}, environment: { FAULTLINE_FAIL_FAST: 'no' } }, 1)).toBe('faultline test --seed 1');
});

it.each([
  ['a run', []],
  ['a search', ['--runs', '2', '--jobs', '1']],
  ['a dry run', ['--dry-run']],
  ['a dry run of a suite', ['--dry-run', '--suite', file('suite.yaml', 'name: n\nentries: [{ name: a }]')]],
])('names a replaced built-in in the header of %s', async (_, flags) => {
  const short = ['--cluster', 'sim', '--seed', '1', '--time', '1s', '--nemesis', 'none', '--results', folder];
  const { out, err } = await run(['test', '--plugin', PLUGIN, ...short, ...flags]);
  expect((out + err).split('\n').slice(0, 3)).toContain(`the nemesis kill of ${PLUGIN} replaces the built-in one`);
});
