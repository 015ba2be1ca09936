import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { TEST_OPTION_ROWS } from '../../src/options/test-options.js';
import { run, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();

const STALE = [
  '{"process":0,"type":"invoke","f":"write","value":1}',
  '{"process":0,"type":"ok","f":"write","value":1}',
  '{"process":1,"type":"invoke","f":"read","value":null}',
  '{"process":1,"type":"ok","f":"read","value":0}',
  '',
].join('\n');

describe('faultline check of a bare history', () => {
  it('finds the stale read, says so in words and exits 1', async () => {
    const { code, out } = await run(['check', file('stale.ndjson', STALE), '--model', 'register', '--init', '0']);
    expect(code).toBe(1);
    expect(out).toMatch(/^✗ INVALID/m);
    expect(out).toMatch(/#3/);
  });

  it('reads standard input and gives JSON', async () => {
    const { code, out } = await run(['check', '-', '--model', 'register', '--init', '0', '--json'], STALE);
    expect(code).toBe(1);
    const document = JSON.parse(out) as { valid: boolean; anomalies: unknown[] };
    expect(document.valid).toBe(false);
    expect(document.anomalies.length).toBeGreaterThan(0);
  });

  it('accepts the history with a matching initial value', async () => {
    const { code } = await run(
      ['check', '-', '--model', 'register', '--init', 'null'],
      STALE.replace('"value":0', '"value":1'),
    );
    expect(code).toBe(0);
  });

  it('calls a history without operations unknown: it proves nothing', async () => {
    const { code, out } = await run(
      ['check', '-', '--model', 'register'],
      '{"process":"nemesis/kill","type":"info","f":"start","value":null}\n',
    );
    expect([code, out]).toEqual([2, expect.stringContaining('contains no client operation')]);
  });

  it('judges what precedes a torn last line, and says so', async () => {
    const { code, err } = await run([
      'check',
      file('torn.ndjson', `${STALE}{"process":0,"type":"inv`),
      '--model',
      'register',
      '--init',
      '0',
    ]);
    expect(code).toBe(1);
    expect(err).toMatch(/line 5 was cut off/);
  });

  it('is unknown if the time limit is reached', async () => {
    const ops = Array.from({ length: 400 }, (_, i) =>
      ['invoke', 'info'].map((type) => JSON.stringify({ process: i, type, f: 'write', value: i % 3 })).join('\n'),
    );
    const reads = Array.from({ length: 60 }, (_, i) =>
      ['invoke', 'ok']
        .map((type) => JSON.stringify({ process: 1000, type, f: 'read', value: type === 'ok' ? (i * 7) % 3 : null }))
        .join('\n'),
    );
    const { code, out } = await run(
      ['check', '-', '--model', 'register', '--init', '0', '--memory-limit', '1', '--time-limit', '1ms'],
      [...ops, ...reads].join('\n'),
    );
    expect([0, 2]).toContain(code);
    if (code === 2) expect(out).toMatch(/^\? UNKNOWN/m);
  });
});

describe('faultline check counts only evidence:', () => {
  const lines = (...events: readonly object[]): string => events.map((event) => `${JSON.stringify(event)}\n`).join('');
  const done = (f: string, value: unknown, result: unknown = null, process = 0): readonly object[] => [
    { process, type: 'invoke', f, value },
    { process, type: 'ok', f, value: result },
  ];
  const refused = (error?: unknown): readonly object[] =>
    Array.from({ length: 5 }, () => [
      { process: 1, type: 'invoke', f: 'cas', value: [7, 8] },
      { process: 1, type: 'fail', f: 'cas', value: [7, 8], ...(error === undefined ? {} : { error }) },
    ]).flat();
  const reads = [...done('write', 3), ...done('read', null, 3)];

  it.each([
    [
      'writes without a read',
      lines(...done('write', 1), ...done('write', 2)),
      2,
      /\? UNKNOWN +The history proves nothing[^]*cause +nothing was read/,
    ],
    ['cas that were refused because of the value', lines(...reads, ...refused()), 0, /^✓ VALID/m],
    [
      'cas that were refused with a mismatch',
      lines(...reads, ...refused({ code: 'mismatch', message: 'it holds 3' })),
      0,
      /^✓ VALID/m,
    ],
    [
      'cas that never came through',
      lines(...reads, ...refused('no-leader')),
      2,
      /\? UNKNOWN +The history proves nothing[^]*cause +cas \(5 attempts\) never succeeded: "no-leader"/,
    ],
    [
      'a violation, though cas never came through',
      lines(...reads, ...done('read', null, 4), ...refused('no-leader')),
      1,
      /^✗ INVALID/m,
    ],
  ])('%s', async (_, stdin, expected, message) => {
    for (const promise of [[], ['--promise', 'sequential']]) {
      const argv = ['check', '-', '--model', 'cas-register', ...promise];
      const { code, out } = await run(argv, stdin);
      expect([code, out]).toEqual([expected, expect.stringMatching(message)]);
      // Files and standard input are read by different code.
      const json = await run(['check', file('evidence.ndjson', stdin), ...argv.slice(2), '--json']);
      expect([json.code, (JSON.parse(json.out) as { readonly valid: unknown }).valid]).toEqual([
        expected,
        [true, false, 'unknown'][expected],
      ]);
    }
  });

  it('says how much is left out', async () => {
    const argv = ['check', '-', '--model', 'cas-register'];
    expect((await run(argv, lines(...reads, ...refused()))).out).toMatch(/; 5 operations failed and\s+are left out/);
    expect(JSON.parse((await run([...argv, '--json'], lines(...reads, ...refused()))).out)).toMatchObject({
      operations: 7,
      leftOut: { failed: 5, answersOf: [] },
    });
    const stray = { process: 'joe', type: 'invoke', f: 'wave', value: null };
    expect(JSON.parse((await run([...argv, '--json'], lines(...reads, stray))).out)).toMatchObject({
      leftOut: { events: [{ process: 'joe', f: 'wave', events: 1 }] },
    });
  });

  it('says that results which only echo their argument are not checked', async () => {
    const { code, out } = await run(
      ['check', '-', '--model', 'counter'],
      lines(...done('add', 2, 2), ...done('add', 1, 1), ...done('read', null, 3)),
    );
    expect([code, out]).toEqual([
      0,
      expect.stringMatching(/results of add are not checked,\s+because\s+they\s+only\s+repeat\s+the\s+argument/),
    ]);
  });
});

describe('faultline check never ignores an option:', () => {
  const results = join(folder, 'results');
  const latest = join(results, 'latest');
  beforeAll(async () => {
    expect(
      (
        await run([
          'test',
          '--cluster',
          'sim',
          '--bug',
          'local-read',
          '--seed',
          '5',
          '--time',
          '3s',
          '--results',
          results,
        ])
      ).code,
    ).toBe(1);
  });

  it('--promise judges a stored run by that promise', async () => {
    const checkerOf = async (argv: readonly string[]): Promise<unknown> =>
      (JSON.parse((await run(['check', latest, '--json', ...argv])).out) as { readonly checkers: readonly unknown[] })
        .checkers[0];
    expect(await checkerOf([])).toMatchObject({ name: 'linearizable', valid: false });
    expect(await checkerOf(['--promise', 'read-your-writes'])).toMatchObject({
      name: 'consistency/read-your-writes',
      summary: expect.stringContaining('read-your-writes') as string,
    });
  });

  it.each([
    [['--promise', 'cahce'], /unknown promise "cahce". Did you mean cache\?/],
    [['--init', '0'], /--init: .* is a stored run/],
    [['--format', 'edn'], /--format: .* is a stored run/],
    [['--keyed'], /--keyed: .* is a stored run/],
  ])('a stored run with %j is refused', async (argv, message) => {
    expect(await run(['check', latest, ...argv])).toEqual({
      code: 254,
      out: '',
      err: expect.stringMatching(message) as string,
    });
  });

  it('--init is refused if the model cannot use it', async () => {
    expect(await run(['check', '-', '--model', 'counter', '--init', '"5"'])).toMatchObject({
      code: 254,
      err: expect.stringMatching(/--init: "5" is not a state of the model counter/) as string,
    });
    const dequeue = STALE.replace(/"f":"(read|write)","value":\w+/g, '"f":"dequeue","value":null');
    expect((await run(['check', '-', '--model', 'fifo-queue', '--init', '[]'], dequeue)).code).toBe(0);
    expect((await run(['check', '-', '--model', 'fifo-queue', '--init', '[1]'], dequeue)).code).toBe(1);
  });

  it('--keyed also works for ndjson, and is suggested when it is missing', async () => {
    const keyed = file('keyed.ndjson', STALE.replaceAll(/"value":(\w+)/g, '"value":[8,$1]').replace('[8,0]', '[8,1]'));
    expect((await run(['check', keyed, '--model', 'register', '--keyed'])).out).toMatch(/1 key[^]*✓ VALID/);
    expect((await run(['check', keyed, '--model', 'register'])).err).toMatch(
      /event 2 reads \[8,null\], which is a \[key value\] tuple\n.*--keyed/,
    );
  });
});

describe('mistakes end with one clear message, no stack trace, and exit code 254:', () => {
  it.each([
    [['test', '--nodes', 'five'], /--nodes must be a whole number .*not "five"/],
    [['test', '--workload', 'regster'], /unknown workload "regster".*register/],
    [['test', '--nemesis', 'meteor'], /unknown nemesis "meteor"/],
    [['test', '--system', 'etdc'], /unknown system "etdc"/],
    [['test', '--cluster', 'dokcer'], /unknown cluster/],
    [['test', '--bug', 'no-dedup'], /unknown bug of paxos "no-dedup". Did you mean no-dedupe\?/],
    [['test', '-o', 'q3=1'], /-o/],
    [['test', '--time', 'soon'], /--time: "soon" is not a duration/],
    [['test', '--nodse', '5'], /unknown option '--nodse'/],
    [['test', '--config', '/nowhere/faultline.json'], /cannot read the configuration file/],
    [['tset'], /unknown command 'tset'/],
    [['check'], /missing required argument/],
    [['check', '/nowhere'], /no such file or folder/],
    [['check', '-'], /needs --model/],
    [['check', '-', '--model', 'regster'], /unknown model "regster". Did you mean register\?/],
    [['check', '-', '--model', 'register', '--init', '{'], /--init: \{ is not JSON/],
    [['check', '-', '--model', 'register', '--format', 'xml'], /unknown format "xml"/],
    [['check', '-', '--model', 'stack', '--promise', 'cache'], /--promise cache: it does not apply to the model stack/],
    [['check', '-', '--model', 'register', '--explain', '/no/where/x.html'], /no folder \/no\/where/],
    [
      ['check', file('tuples.edn', '[0 :invoke :read [8 nil]]\n[0 :ok :read [8 3]]'), '--model', 'cas-register'],
      /event 0 reads \[8,null\], which is a \[key value\] tuple\n.*--keyed/,
    ],
    [['check', mkdtempSync(join(folder, 'empty-'))], /not the folder of a stored run/],
  ])('%j', async (argv, message) => {
    const { code, err, out } = await run(argv);
    expect(err).toMatch(message);
    expect(code).toBe(254);
    expect(out).toBe('');
    expect(err).not.toMatch(/\n\s+at .*:\d+:\d+/);
  });

  it.each([
    ['not JSON', '{"process":0,"type":"invoke","f":"write","value":1}\n{oops}\n', /broken\.ndjson.*2/],
    ['no type', '{"process":0,"f":"write","value":1}\n', /type/],
    [
      'a completion without an invocation',
      '{"process":0,"type":"ok","f":"write","value":1}\n{"process":0,"type":"invoke","f":"read"}\n',
      /without an invocation/,
    ],
    [
      'two open invocations',
      '{"process":0,"type":"invoke","f":"read","value":null}\n{"process":0,"type":"invoke","f":"read","value":null}\n',
      /still open/,
    ],
  ])('a history with %s', async (_, text, message) => {
    const { code, err } = await run(['check', file('broken.ndjson', text), '--model', 'register']);
    expect(err).toMatch(message);
    expect(code).toBe(254);
  });
});

describe('faultline', () => {
  it('shows its help, and exits with a usage error if there is no command', async () => {
    expect((await run(['--help'])).code).toBe(0);
    expect((await run(['test', '--help'])).out).toMatch(/--nemesis/);
    expect((await run([])).code).toBe(254);
  });

  it('lists the commands in groups, with those for testing first', async () => {
    const { out } = await run(['--help']);
    const headings = ['Options:', 'Test:', 'After a finding:', 'Many machines:', 'Tools:', 'Developing faultline:'];
    expect(out.match(/^\w.*:$/gm)).toEqual(headings);
  });

  it.each(['test', 'plan'])('fits the common options of %s on one screen', async (name) => {
    const { code, out } = await run([name, '--nodes', '3', '-h'], '', { COLUMNS: '80' });
    expect(code).toBe(0);
    expect(out.split('\n').length).toBeLessThanOrEqual(24);
    expect(out).toMatch(/--compose[^]*--at <[^]*--app <[^]*--workload[^]*--nemesis[^]*--promise[^]*--help shows all/);
  });

  it('shows every option of test under its heading with --help', async () => {
    const { out } = await run(['test', '--help']);
    const sections = out.split('\n\n');
    for (const [, { group, flag }] of TEST_OPTION_ROWS)
      expect(sections.find((section) => section.startsWith(`${group}:`))).toContain(`  ${flag}`);
  });

  it('lists at least the nine bugs of the core', async () => {
    const { out } = await run(['bugs', '--json']);
    const names = (JSON.parse(out) as { name: string }[]).map(({ name }) => name);
    expect(names).toEqual(
      expect.arrayContaining([
        'own-value-after-prepare',
        'accept-below-promise',
        'ack-before-chosen',
        'forget-accepted',
        'local-read',
        'leader-read-unchecked',
        'no-dedupe',
        'preempted-means-failed',
        'no-backoff',
      ]),
    );
  });

  it('prints the same plan for the same seed, and another for another', async () => {
    const plan = async (seed: string): Promise<string> =>
      (await run(['plan', '--seed', seed, '--time', '10s'])).out.replace(/--seed \d+/, '');
    expect(await plan('7')).toBe(await plan('7'));
    expect(await plan('7')).not.toBe(await plan('8'));
    expect(await plan('7')).toMatch(/The load lasts 10 s\..*probe, about 2 s/s);
  });

  it('says in the plan what test would do, bit for bit', async () => {
    expect((await run(['test', '--dry-run', '--seed', '7'])).out).toBe((await run(['plan', '--seed', '7'])).out);
  });

  it('warns about an unknown environment variable', async () => {
    expect((await run(['plan', '--seed', '1', '--time', '2s'], '', { FAULTLINE_NODSE: '3' })).err).toMatch(
      /FAULTLINE_NODSE/,
    );
  });
});

describe('faultline doctor', () => {
  it('says which faults need support from the system, and which systems have it', async () => {
    const { out } = await run(['doctor', '--cluster', 'local', '--verbose']);
    expect(out.replace(/\s+/g, ' ')).toMatch(
      /if +fault transfer +the system itself can hand leadership over to another node, as paxos and etcd can/,
    );
    expect(out).toMatch(/yes +fault kill/);
  });
});
