import { expect, it } from 'vitest';
import { EXIT } from '../../../src/errors.js';
import { run, scratchFolder } from '../../../tests/support/command.js';

const { file } = scratchFolder();

it('reports the other mistakes of an entry whose system is unknown', async () => {
  const suite = file('suite.yaml', 'name: s\nentries:\n  - { name: a }\n  - { name: a, system: paxoss, jobs: 4 }\n');
  const { code, err } = await run(['plan', '--suite', suite], '', {}, { columns: 1000 });
  expect(code).toBe(EXIT.usage);
  for (const mistake of ['unknown system "paxoss"', 'another entry "a"', 'applies only to a search'])
    expect(err).toContain(mistake);
});
