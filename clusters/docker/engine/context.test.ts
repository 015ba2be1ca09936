import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { describeAddress, engineAddress } from './address.js';
import { defaultSocket } from './context.js';

const HOME = mkdtempSync(join(tmpdir(), 'fl-context-'));
afterAll(() => rmSync(HOME, { recursive: true }));

function write(path: string, content: unknown): void {
  const file = join(HOME, '.docker', path);
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, JSON.stringify(content));
}

const idOf = (name: string): string => createHash('sha256').update(name).digest('hex');
for (const [name, docker] of Object.entries({
  laptop: { Host: 'unix:///vm/docker.sock' },
  lab: { Host: 'ssh://me@lab.example/run/docker.sock' },
  secure: { Host: 'tcp://lab.example' },
  careless: { Host: 'tcp://lab.example', SkipTLSVerify: true },
}))
  write(`contexts/meta/${idOf(name)}/meta.json`, { Name: name, Endpoints: { docker } });
write(`contexts/tls/${idOf('secure')}/docker/ca.pem`, 'certificate');
write('config.json', { currentContext: 'laptop' });

it.each([
  [{}, 'unix:///vm/docker.sock'],
  [{ DOCKER_CONTEXT: 'lab' }, 'ssh://me@lab.example/run/docker.sock'],
  [{ DOCKER_CONTEXT: 'secure' }, 'tcp://lab.example:2376 with TLS'],
  [{ DOCKER_CONTEXT: 'lab', DOCKER_HOST: 'unix:///named.sock' }, 'unix:///named.sock'],
  [{ DOCKER_CONTEXT: 'default' }, `unix://${defaultSocket({ HOME })}`],
  [{ DOCKER_CONFIG: join(HOME, 'other') }, `unix://${defaultSocket({ HOME })}`],
])('finds the engine for %j', (environment, shown) => {
  expect(describeAddress(engineAddress({ HOME, ...environment }))).toBe(shown);
});

it.each([
  ['gone', 'the Docker context "gone" is missing'],
  ['careless', "always verifies the engine's certificate"],
])('refuses the context %s', (DOCKER_CONTEXT, words) => {
  expect(() => engineAddress({ HOME, DOCKER_CONTEXT })).toThrow(words);
});

it.each(['/h/.docker/run', '/h/.docker/desktop', '/h/.orbstack/run', '/h/.colima/default', '/h/.rd', '/run/user/7'])(
  "finds a socket in %s, but prefers the system's",
  (folder) => {
    const [socket, environment] = [`${folder}/docker.sock`, { HOME: '/h', XDG_RUNTIME_DIR: '/run/user/7' }];
    expect(defaultSocket(environment, (path) => path === socket)).toBe(socket);
    expect(defaultSocket(environment, () => true)).toBe('/var/run/docker.sock');
  },
);
