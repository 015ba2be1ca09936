// @module-tag long
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { unzip } from '../../commands/server/testing/unzip.js';
import { composeImages, composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { BIN, scratchFolder } from '../support/command.js';

const obstacle = await composeObstacle();
const [here, there] = [join(scratchFolder().folder, 'shop'), scratchFolder().folder];

/** Every secret begins with "walnut". */
const PROJECT = {
  'compose.yaml': `
include: [more/app.yaml]
services:
  db:
    image: \${REDIS_IMAGE}
    command: [redis-server, /etc/db/redis.conf, --requirepass, '\${LOGIN}']
    env_file: ['\${STAGE}.env']
    secrets: [peer]
secrets: { peer: { file: ./peer.txt } }`,
  'compose.override.yaml': `services: { db: { volumes: ['${here}/conf:/etc/db:ro', './state:/data'] } }`,
  'more/app.yaml': `services: { app: { image: 'faultline-test/absent:none', env_file: app.env } }`,
  'more/app.env': 'BILLING=walnut-1\n',
  '.env': 'STAGE=test\nUNUSED=walnut-2\n',
  'test.env': 'BACKUP_URL=https://app:walnut%403@backup\n',
  'peer.txt': 'walnut-4\n',
  'conf/redis.conf': 'user app on >walnut-5 ~* +@all\n',
  'state/customers.txt': 'walnut-6',
  'lib/login.mjs': `export const login = { username: 'app', password: 'walnut-5' };`,
  'client.mjs': `
import Redis from 'ioredis';
import { login } from './lib/login.mjs';
export const connect = ({ host, port }) => new Redis({ host, port, ...login });
export const close = (db) => db.disconnect();
export const read = async (db, key) => JSON.parse(await db.get(key));
let writes = 0;
export const write = (db, key, value) => (++writes > Number(process.env.KEPT) ? db.ping() : db.set(key, value));`,
};

function writeAll(folder: string, files: Iterable<[string, string | Buffer]>): void {
  for (const [name, content] of files) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), content);
  }
}

describe.skipIf(obstacle)(`the bundle of a compose project${obstacle ? ` (skipped: ${obstacle})` : ''}`, () => {
  it('has no password, and repeats the finding in another folder', { timeout: 300_000 }, async () => {
    writeAll(here, Object.entries(PROJECT));
    const env = { ...(await composeImages()), LOGIN: 'walnut "7"', KEPT: '10' };
    const test = ['test', '--compose', here, '--client', join(here, 'client.mjs'), '--nemesis', 'none', '--time', '2s'];
    const first = await execa(process.execPath, [BIN, ...test], { cwd: here, env, reject: false });
    expect(first.stderr).toMatch(/INVALID[^]*share .* bundle /);
    const run = join(here, 'results/latest');
    expect(readFileSync(join(run, 'run.json'), 'utf8')).not.toContain('walnut');

    const { stdout } = await execa(process.execPath, [BIN, 'bundle', run, '--out', 'bug.zip'], { cwd: there });
    expect(stdout).toMatch(/Redis version=\d[^]*Image:[^]*client.mjs, ioredis \d[^]*redis-server \/etc\/db/);
    const files = unzip(readFileSync(join(there, 'bug.zip')));
    for (const [name, bytes] of files) expect(String(bytes), name).not.toMatch(new RegExp(`walnut|${dirname(here)}`));
    writeAll(there, files);
    rmSync(here, { recursive: true });

    // The driver is also one of faultline's.
    const [, commands] = /```sh\nnpm install\n([^`]+)/.exec(stdout) ?? [];
    const script = `faultline() { '${process.execPath}' '${BIN}' "$@"; }\n${commands}`;
    const again = await execa('sh', ['-c', script], { cwd: join(there, 'bug'), reject: false });
    expect(again.stderr).toContain('INVALID');
  });
});
