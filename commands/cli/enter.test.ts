import { expect, it } from 'vitest';
import { run, scratchFolder } from '../../tests/support/command.js';
import { planRun } from '../../tests/support/implied-target.js';
import type { LiveNode } from '../../runner/registry/built-ins.js';
import type { CliContext } from '../../runner/shared/context.js';
import { RunFolder } from '../../runner/store/run-folder.js';
import { chooseNode } from './enter.js';

const { folder } = scratchFolder();
const node = (runId: string, startedIn: string, runDir = `/${runId}`) =>
  ({ name: 'n1', runId, runDir, startedIn }) as LiveNode;
const [here, there, yonder] = [node('a', process.cwd()), node('b', '/there', folder), node('c', '/yonder')];

function choose(live: readonly LiveNode[], name: string, selector?: string) {
  let notices = '';
  const context = { environment: { FAULTLINE_RESULTS: folder }, err: (text: string) => (notices += text) };
  return [chooseNode(live, name, selector, context as unknown as CliContext).runId, notices];
}

it('prefers the run of this folder, and names a run from another', () => {
  expect(choose([there, here], 'n1')).toEqual(['a', '']);
  expect(choose([yonder], 'n1')).toEqual(['c', 'faultline: entering n1 of /c\n']);
});

it('selects a run by ID or folder', () => {
  for (const selector of ['b', folder]) expect(choose([here, there], 'n1', selector)).toEqual(['b', '']);
});

it('does not guess', () => {
  expect(() => choose([], 'n1')).toThrow('no run in progress');
  expect(() => choose([there, yonder], 'n1')).toThrow('several runs');
  expect(() => choose([here], 'n9')).toThrow('no node "n9"');
  expect(() => choose([here], 'n1', 'z')).toThrow('"z" is neither');
});

it('rejects an option after the node', async () => {
  expect((await run(['enter', 'n1', '--run', 'a'])).err).toContain('before the node');
});

it.each([
  [{ cluster: 'docker' }, 'docker exec -it faultline-r-n2 sh'],
  [{ cluster: 'ssh', hosts: ['127.0.0.1:1', 'u@127.0.0.1:2'] }, 'ssh ssh://u@127.0.0.1:2'],
])('names the command for %j', async (options, command) => {
  const [root, started] = [`${folder}/${options.cluster}`, new Date()];
  const stored = RunFolder.create({ root, suite: 's', seed: 1, started });
  stored.writeJson('plan.json', planRun(options, 1, 0));
  stored.writeJson('run.json', { format: 1, id: 'r', version: '0', started, controllerPid: process.pid, argv: [] });
  const { code, err } = await run(['enter', '--run', stored.dir, 'n2']);
  expect(err).toContain(command);
  expect(code).toBe(254);
});
