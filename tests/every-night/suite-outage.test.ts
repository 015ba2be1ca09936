import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readIndex } from '../../runner/store/run-index.js';
import { freePorts } from '../../systems/shared/testing/free-ports.js';
import { run, scratchFolder } from '../support/command.js';

const { folder, file } = scratchFolder();
// The kernel could give a port of its own range to the server of another test.
const at = `127.0.0.1:${(await freePorts(1))[0]}`;

/** With some seeds, so short a run tests too little to be VALID. */
const UP = '{ name: up, cluster: sim, time: 1s, nemesis: none, seeds: [1] }';

const suite = (name: string, keys: string): string =>
  file(`${name}.yaml`, `name: s\nentries:\n  - { name: down, ${keys} }\n  - ${UP}\n`);

describe('a suite whose deployment is down', () => {
  it('records its runs as crashed in every shard, and runs the other entries', async () => {
    const path = suite('down', `at: '${at}', seeds: [5, 9], runs: 2`);
    for (const shard of ['1', '2']) {
      const results = join(folder, 'parts', shard);
      const { code, err } = await run(['test', '--suite', path, '--shard', `${shard}/2`, '--results', results]);
      expect(code, err).toBe(255);
    }
    const [results, junit] = [join(folder, 'all'), join(folder, 'junit.xml')];
    const { code, out } = await run([
      'collect',
      join(folder, 'parts'),
      '--results',
      results,
      '--junit',
      junit,
      '--json',
    ]);
    const crashed = { verdict: 'crashed', headline: expect.stringContaining(`cannot connect to ${at}`) as unknown };
    expect(code).toBe(255);
    expect(JSON.parse(out)).toMatchObject({
      runs: [...[5, 6, 9, 10].map((seed, i) => ({ name: `down #${i + 1}`, seed, ...crashed })), { verdict: 'valid' }],
      problems: [],
    });
    expect(readFileSync(junit, 'utf8').match(/<error /g)).toHaveLength(4);
    const rows = [...readIndex(results).values()].filter((row) => row.crashed);
    expect(rows).toHaveLength(4);
    for (const command of ['replay', 'check', 'shrink'])
      expect((await run([command, join(results, rows[0]?.dir ?? '')])).err).toContain('its system did not start');
  });

  it.each([
    [`at: '${at}', workload: regster`, [], /mistake|yaml:3/],
    [`at: '${at}', nodes: 3`, [], /--nodes cannot be combined/],
    [`at: '${at}', seeds: 0`, [], /would have no runs/],
    [`at: '${at}', client: absent.mjs`, [], /absent\.mjs/],
    [`at: '${at}'`, ['--dry-run'], /cannot connect/],
  ])('still refuses %s %j', async (keys, flags, message) => {
    const { code, err } = await run(['test', '--suite', suite('wrong', keys), '--results', folder, ...flags]);
    expect(err).toMatch(message);
    expect(code).toBe(254);
  });
});
