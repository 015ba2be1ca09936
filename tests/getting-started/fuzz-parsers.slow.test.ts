/** Feeds damaged samples to the parsers of everything but histories. They may refuse one, but only as a usage error. */
import { describe, expect, it } from 'vitest';
import { parseSuite } from '../../commands/batch/suite/mistakes.js';
import { readSuiteFile } from '../../commands/batch/suite/read-file.js';
import { loadOptions, parseFlags } from '../../runner/shared/load-options.js';
import { entriesIn } from '../../clusters/docker/compose/read/env-file.js';
import { inputsOf, passwordsOf } from '../../clusters/docker/compose/read/variables.js';
import { parseAddress } from '../../clusters/ssh/access/address.js';
import { judgeKey, parseKnownHosts } from '../../clusters/ssh/access/known-hosts.js';
import { isUsageError } from '../../src/errors.js';
import { HOST_OPTIONS } from '../../src/options/host-options.js';
import { TEST_OPTIONS } from '../../src/options/test-options.js';
import { Random } from '../../src/random/random.js';
import { bulkTmpdir, lines, scratchFolder } from '../support/command.js';
import { planRun } from '../support/implied-target.js';

const { file } = scratchFolder(bulkTmpdir());
const ROUNDS = Number(process.env['FUZZ_ROUNDS'] ?? 200);
const PIECES = [
  ...'"\'\\#$&*!?|<>{}[]():,=@/+-. \t\r\n\0\uFEFF\u00A0“é'.split(''),
  ...['${', '<<: ', '*a', '&a ', '---\n', '-1', '1e999', '9'.repeat(30), 'null', '__proto__', 'constructor'],
];

function mutated(sample: string, random: Random): string {
  let text = sample;
  for (let left = 1 + random.int(3); left > 0; left--) {
    const at = random.int(text.length + 1);
    const [before, part, after] = [text.slice(0, at), text.slice(at, at + 1 + random.int(12)), text.slice(at)];
    const piece = random.pick(PIECES);
    text = random.pick([
      before + piece + after,
      before + piece + after.slice(part.length),
      before + piece.repeat(60) + after,
      before + part.repeat(30) + after,
      before + after.slice(part.length),
      before,
      after,
    ]);
  }
  return text;
}

const option = (key: string) => (text: string) => planRun(parseFlags(TEST_OPTIONS, { [key]: text }), 1, 0);

const PARSERS: readonly (readonly [name: string, sample: string, parse: (text: string) => unknown])[] = [
  [
    'a suite',
    lines(
      'name: n # ours',
      'entries:',
      '  - &a { name: "a", option: { q1: 4 }, seeds: [1, 2] }',
      '  - <<: *a',
      '    matrix: { nodes: [3, 5] }',
    ),
    async (text) => parseSuite(await readSuiteFile(file('suite.yaml', text))),
  ],
  [
    'a suite in JSON',
    '{"name": "n", "entries": [{"name": "a\\n", "nodes": 3}]}',
    async (text) => parseSuite(await readSuiteFile(file('suite.json', text))),
  ],
  [
    'a configuration file',
    '{"nodes": 3, "time": "10s",\n"nemesis": ["kill", "pause"], "json": true}',
    (text) => loadOptions(TEST_OPTIONS, { flags: {}, environment: {}, configFile: file('options.json', text) }),
  ],
  [
    'a file of hosts',
    lines('# ours', 'root@h1:22=10.0.0.1', '[fe80::1]:23 # slow'),
    (text) => HOST_OPTIONS.hosts.parse(file('hosts', text), '--hosts').map(parseAddress),
  ],
  ['a list of hosts', 'root@h1:22=10.0.0.1,[::1]', (text) => HOST_OPTIONS.hosts.parse(text, '').map(parseAddress)],
  [
    'known_hosts',
    lines('*.lab,!db?.lab,[h1]:23 ssh-ed25519 AAAA', '@revoked |1|c2FsdA==|aGFzaA== ssh-rsa BBBB'),
    (text) => judgeKey(parseKnownHosts(text, 'known_hosts'), 'a-rather-long-name.example.test', Buffer.alloc(3)),
  ],
  ['an env file', lines('# ours', 'export A="x\\"y" # z', "B='two", "lines'", 'C=${A:-d}$$'), entriesIn],
  [
    'the variables of a compose file',
    lines(
      'x-env: &a { PASSWORD: "${P:-x}", URL: "db://u:$Q@h" }',
      'services:',
      '  db: { environment: *a, command: [--pass, "${R:?no}"], env_file: a.env, volumes: ["${D:-./d}:/d"] }',
    ),
    (text) => passwordsOf(inputsOf([file('compose.yaml', text)]), {}),
  ],
  ['a duration', '1500.5ms', option('time')],
  ['a schedule', 'mixed', option('schedule')],
  ['a list of nemeses', 'partition/leader,kill', option('nemesis')],
  ['a partition of named nodes', 'partition/from-to:n1+n2/rest', option('nemesis')],
  ['the options of a system', 'q1=4,reads="log"', option('option')],
  ['a number of clients', '2n', option('concurrency')],
  ['a shard', '2/5', option('shard')],
  ['addresses', 'db1:5432,[::1]:5433', (text) => TEST_OPTIONS.at.parse(text, '--at')],
];

describe.each(PARSERS)('%s', (_, sample, parse) => {
  it('is read or refused, however it is damaged', async () => {
    await parse(sample);
    const random = Random.fromSeed(1);
    const crashes: string[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      const text = mutated(sample, random);
      try {
        await parse(text);
      } catch (error) {
        if (!isUsageError(error)) crashes.push(`${JSON.stringify(text)}: ${String(error)}`);
      }
    }
    expect(crashes.slice(0, 3)).toEqual([]);
  });
});
