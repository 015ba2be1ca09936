// @module-tag long
import { expect, it } from 'vitest';
import { composeObstacle } from '../../../clusters/docker/testing/compose-images.js';
import { docker, startProject } from '../../../clusters/docker/testing/running-project.js';
import { imageVariables } from '../../../clusters/docker/testing/stand-in.js';
import { standIn } from '../../../clusters/docker/testing/stand-ins/redis.js';
import { EXIT } from '../../../src/internal.js';
import { scratchFolder } from '../../support/command.js';
import { eventually, launch } from './programs.js';

const obstacle = await composeObstacle();
const { file } = scratchFolder();
const NAMES = ['redis1', 'redis2', 'redis3'];
const MEMBER = {
  image: '${REDIS_IMAGE}',
  command: 'redis-server --protected-mode no --cluster-enabled yes --appendonly yes --appendfsync always',
  volumes: ['/data'],
};

it(
  'leaves an attached Redis Cluster whole after Ctrl-C while a node is down',
  { timeout: 600_000 },
  async ({ skip }) => {
    skip(obstacle !== undefined, obstacle);
    const services = Object.fromEntries(NAMES.map((name) => [name, MEMBER]));
    const files = [file('compose.json', JSON.stringify({ services }))];
    await using project = await startProject('slots', files, await imageVariables(standIn));
    const containers = NAMES.map((name) => `${project.name}-${name}-1`);
    const cli = (...words: string[]) => docker('exec', `${project.name}-redis1-1`, 'redis-cli', ...words);
    await eventually(() => cli('--cluster', 'create', ...NAMES.map((name) => `${name}:6379`), '--cluster-yes'));
    await eventually(async () => expect(await cli('-c', 'SET', 'order', '1')).toBe('OK'));
    const layout = async () => (await cli('--cluster', 'check', 'redis1:6379')).split('\n').sort();
    const before = await layout();

    const command = `test --attach ${project.name} --nemesis kill/one,admin --fault-length 20s --time 5m`;
    expect((await launch(command).ended).text).toContain('Administrative calls can move your data');
    const run = launch(`${command} --yes-harm-it`);
    await eventually(async () =>
      expect(await docker('inspect', '-f', '{{.State.Status}}', ...containers)).toContain('exited'),
    );
    const { exitCode, text } = await run.interrupt();
    expect(exitCode, text).toBe(EXIT.interrupted);
    expect(await layout(), text).toEqual(before);
  },
);
