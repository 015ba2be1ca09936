// @module-tag long
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import type { StoredPlan } from '../../runner/store/schema.js';
import { tiersOf } from '../../runner/store/tiers.js';
import { composeObstacle } from '../../clusters/docker/testing/compose-images.js';
import { findBase, SERVERS } from '../../clusters/docker/testing/stand-in.js';
import { BIN, scratchFolder } from '../support/command.js';

const obstacle = await composeObstacle();
const skipped = obstacle === undefined ? '' : ` (skipped: ${obstacle})`;
const cwd = scratchFolder().folder;

/** One program with four jobs. The gateway and the store speak the same protocol, and the panel none. */
const PROGRAM = `
import { createServer } from 'node:http';
const values = new Map();
const answers = {
  store: ({ method, url }) => {
    const [, key, value] = url.split('/');
    if (method === 'PUT') values.set(key, value);
    return values.get(key) ?? '';
  },
  gateway: async ({ method, url }) => (await fetch('http://store:7000' + url, { method })).text(),
  panel: () => Promise.reject(new Error('no such page')),
};
const answer = answers[process.argv[2]];
const serve = async (request, response) => {
  try {
    response.end(await answer(request));
  } catch {
    response.writeHead(500).end();
  }
};
if (answer) createServer(serve).listen(7000);
`;

const PROJECT = `
x-any: &any
  image: \${IMAGE}
  entrypoint: [node, /kv.mjs]
  expose: ['7000']
  configs: [kv.mjs]
services:
  store: { <<: *any, command: [store], volumes: [/data] }
  gateway: { <<: *any, command: [gateway], depends_on: [store] }
  panel: { <<: *any, command: [panel], depends_on: [gateway] }
configs:
  kv.mjs: { file: ./kv.mjs }
`;

const CLIENT = `
const call = async ({ host, port }, method, path) =>
  (await fetch(\`http://\${host}:\${port}/\${path}\`, { method })).text();
export const read = async (db, key) => (await call(db, 'GET', key)) || undefined;
export const write = (db, key, value) => call(db, 'PUT', \`\${key}/\${value}\`);
export const tiers = { edge: ['gateway'] };
`;

it.skipIf(obstacle !== undefined)(
  `clients go to the highest tier that answers them, and the plan has all tiers${skipped}`,
  { timeout: 600_000 },
  async () => {
    for (const [name, text] of Object.entries({ 'kv.mjs': PROGRAM, 'compose.yaml': PROJECT, 'client.mjs': CLIENT }))
      writeFileSync(join(cwd, name), text);
    const flags = 'test --compose compose.yaml --client client.mjs --pull never --nemesis none --time 2s --rate 30';
    const options = { cwd, env: { IMAGE: await findBase(SERVERS) }, reject: false, all: true } as const;
    const { exitCode, all } = await execa(
      process.execPath,
      [BIN, ...flags.split(' '), '--results', 'results'],
      options,
    );
    expect(
      all.split('\n').filter((line) => /^Nodes:|answers the client,/.test(line)),
      all,
    ).toEqual([
      'Nodes: panel (the tier in front); clients connect to port 7000',
      'gateway answers the client, and panel does not. Choosing the nodes again.',
      'Nodes: gateway (the tier that answers the client); clients connect to port 7000',
    ]);
    expect(exitCode, all).toBe(0);
    const plan = JSON.parse(readFileSync(join(cwd, 'results/latest/plan.json'), 'utf8')) as StoredPlan;
    expect(tiersOf(plan)).toMatchObject([
      { name: 'edge', hasClients: true, keepsData: false },
      { name: 'panel', hasClients: false, keepsData: false },
      { name: 'store', hasClients: false, keepsData: true },
    ]);
  },
);
