import { basename } from 'node:path';
import { expect, it } from 'vitest';
import { run, scratchFolder } from '../../tests/support/command.js';

const { file } = scratchFolder();

async function refusal(...words: string[]): Promise<string> {
  const { code, err } = await run(words, '', { COLUMNS: '1000' });
  expect(code, err).toBe(254);
  return err.replace(/\s+/g, ' ');
}

it.each([
  ['run', 'faultline test'],
  ['report', 'faultline serve'],
  ['-v', '--version'],
  ['compose.yaml', 'faultline test --compose compose.yaml'],
  ['test -v', '--verbose'],
  ['test --faults kill', '--nemesis'],
  ['test --duration=5s', '--time'],
  ['test --docker', '--cluster docker'],
  ['test --nodse 3', '--nodes'],
  ['test compose.yaml', '--compose compose.yaml'],
  ['test history.edn', 'faultline check history.edn'],
  ['test http://me:hunter22@localhost:3000', '--at ADDRESS'],
  ['doctor client.mjs', '--client client.mjs'],
  ['list results', '--results results'],
  ['init docker', '--cluster docker'],
  ['init ci', 'faultline init github'],
])('answers %s with %s', async (line, meant) => {
  const err = await refusal(...line.split(' '));
  expect(err.match(/(?<=Did you mean )[^?]*/g)).toEqual([meant]);
  expect(err).not.toContain('hunter22');
});

it.each([
  ['night.yaml', 'name: n\nentries: []', '--suite'],
  ['stack.yaml', 'services: {}', '--compose'],
  ['shop.mjs', 'export const tests = {};', '--app'],
  ['adapter.mjs', 'export default defineSystem({});', '--plugin'],
  ['db.mjs', 'export const read = () => null;', '--client'],
])('tells from the text of %s what it is for', async (name, text, flag) => {
  const path = file(name, text);
  expect(await refusal('test', path)).toMatch(new RegExp(`Did you mean ${flag} \\S*${basename(path)}\\?`));
});

it('suggests no option that the command lacks', async () => {
  expect(await refusal('list', '--faults')).not.toContain('--nemesis');
  expect(await refusal('list', 'compose.yaml')).not.toContain('Did you mean');
});

it('says that options need a command', async () => {
  expect(await refusal('--compose', 'compose.yaml')).toContain('as in faultline test --compose FILE');
});

it('replays the latest run by default', async () => {
  expect(await refusal('replay', '--results', 'absent')).toContain('absent/latest is not the folder of a stored run');
});
