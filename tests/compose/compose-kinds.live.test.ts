import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, describe, expect, it } from 'vitest';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { BIN, lines, scratchFolder } from '../support/command.js';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const cwd = scratchFolder().folder;

const PROJECT = `
services:
  store:
    image: \${REDIS_IMAGE}
    command: [redis-server]
  fill:
    image: \${REDIS_IMAGE}
    command: [redis-cli, -h, store, set, greeting, hello]
  web:
    image: faultline-test/absent:none
    expose: [80]
`;

/** With operations of its own, nothing has to start before the plan. */
const CLIENT = `
export const connect = () => ({});
export const read = () => null;
export const write = () => undefined;
`;

const SERVICES = lines(
  'Services:',
  "  fill: setup job (it runs a database's tool); started, because the client file may rely on it",
  '  store: database (its command starts redis); a node',
  '  web: server (it has a port); not started, because no node needs it',
);

describe.skipIf(obstacle !== undefined)(`the kinds of a project's services${skipped}`, () => {
  beforeAll(() => {
    writeFileSync(join(cwd, 'compose.yaml'), PROJECT);
    writeFileSync(join(cwd, 'client.mjs'), CLIENT);
  });

  async function messagesOf(command: string): Promise<string> {
    const args = `${command} --compose compose.yaml --client client.mjs --pull never --nemesis none`.split(' ');
    const { stderr } = await execa(process.execPath, [BIN, ...args], { cwd, env: await composeImages() });
    return `${stderr}\n`;
  }

  it('are printed by plan --verbose', async () => {
    expect(await messagesOf('plan --verbose')).toContain(SERVICES);
  });

  it('are printed by test --dry-run --verbose', { tags: 'long' }, async () => {
    expect(await messagesOf('test --dry-run --verbose')).toContain(SERVICES);
  });

  it('are not printed otherwise', async () => {
    expect(await messagesOf('plan')).not.toContain('Services:');
  });
});
