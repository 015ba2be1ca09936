import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { inputsOf, passwordsOf } from './variables.js';

const root = mkdtempSync(join(tmpdir(), 'faultline-variables-'));
afterAll(() => rmSync(root, { recursive: true }));

function inputs(files: Readonly<Record<string, string | Buffer>>) {
  const folder = mkdtempSync(join(root, 'shop'));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  return inputsOf([folder]);
}

it.each([
  ['image: redis:${TAG:-7}', [{ name: 'TAG', hasDefault: true, isSecret: false, services: ['db'] }]],
  ['image: ${A:-$B}', [{ name: 'A' }, { name: 'B', hasDefault: false }]],
  ['environment: { POSTGRES_PASSWORD: "${X:?set it}" }', [{ name: 'X', isRequired: true, isSecret: true }]],
  ['environment: [DB_PASSWORD, "TOKEN_TTL=$T"]', [{ name: 'DB_PASSWORD', isSecret: true }, { isSecret: false }]],
  ['environment: { URL: "amqp://${U}:${P}@q" }', [{ isSecret: false }, { name: 'P', isSecret: true }]],
  ['command: [redis-server, --requirepass, $X]', [{ name: 'X', isSecret: true }]],
  ['command: redis-server --requirepass ${X} --port $$PORT # $NOT', [{ name: 'X', isSecret: true }]],
  ['environment: { PASSWORD: pa$sword }', []],
])('finds the variables of %s', (line, variables) => {
  expect(inputs({ 'compose.yaml': `services:\n  db:\n    ${line}\n` }).variables).toMatchObject(variables);
});

it('follows anchors, overrides, include and extends', () => {
  const { variables, envFiles } = inputs({
    'compose.yaml': `include: [more.yaml]
x-base: &base { image: $A }
services: { a: { <<: *base, env_file: [a.env, { path: b.env, required: false }] }, b: *base }
secrets: { login: { environment: E } }`,
    'compose.override.yaml': 'services: { a: { ports: !override [$B] } }',
    'more.yaml': 'services: { c: { user: $C, extends: { file: base.yaml, service: c } } }',
    'base.yaml': 'services: { c: { image: $D } }',
  });
  expect(variables.map(({ name, services }) => `${name} ${services.join()}`).sort()).toEqual([
    'A a,b',
    'B a',
    'C c',
    'D c',
    'E ',
  ]);
  expect(envFiles.map(({ path, isRequired }) => [basename(path), isRequired])).toEqual([
    ['.env', false],
    ['a.env', true],
    ['b.env', false],
  ]);
});

it('finds a password both as Compose reads it and as it is written', () => {
  const found = inputs({
    'compose.yaml': 'services: { db: { command: "run $A_PASS $B_PASS" } }',
    '.env': 'A_PASS=pa#ssword\nPART=bat\nB_PASS="wom\\"${PART}"',
  });
  expect(passwordsOf(found, {})).toEqual(['pa#ssword', 'wom"bat', 'wom\\"${PART}']);
});

it('finds the passwords that are inserted anywhere, also in a file in UTF-16', () => {
  const yaml = '\uFEFFservices: { db: { command: "run $A_PASS ${B_PASS:-badger} ${C_PASS:-unused} $DB_URL $MODE" } }';
  const found = inputs({
    'compose.yaml': Buffer.from(yaml, 'utf16le'),
    '.env': "A_PASS='wom bat' # old\nC_PASS=overridden\nDB_URL=redis://:heron@db\nMODE=fast",
  });
  expect(passwordsOf(found, { C_PASS: 'otter' })).toEqual(['wom bat', 'badger', 'otter', 'heron']);
});
