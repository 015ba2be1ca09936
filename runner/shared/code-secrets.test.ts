import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { hide } from '../../src/secrets/hide.js';
import { forgetSecrets } from '../../src/secrets/known.js';
import { learnSecretsOfModule } from './code-secrets.js';
import { temporaryFolder } from './temporary-folder.js';

function hiddenWith(path: string, text: string): string {
  forgetSecrets();
  learnSecretsOfModule(path);
  return hide(text);
}

it('hides the passwords that a client file contains', () => {
  using folder = temporaryFolder('faultline-test-');
  const path = join(folder.path, 'client.mjs');
  writeFileSync(
    path,
    `const token = await login({ password: 'Zq7 wombat', secret: Yy5badger }, process.env.SHOP_PASS ?? "hunter-two");
     export const connect = ({ host }) => open(\`amqp://app:Xk4otter@\${host}\`, { password: settings.login });`,
  );
  expect(hiddenWith(path, 'await settings.login: Zq7 wombat, Yy5badger, hunter-two')).toBe(
    'await settings.login: ***, ***, ***',
  );
  expect(hiddenWith(path, 'cannot log in with Xk4otter')).toBe('cannot log in with ***');
});

it.each([
  ["connect({ password: 'a$(Xk4otter' })", 'a$(Xk4otter'],
  ['connect({ password: 9Xk4otter })', '9Xk4otter'],
  ["connect({ password: process.env.LOGIN || 'Xk4otter' })", 'Xk4otter'],
  ["db.auth('app', 'Xk4otter')", 'Xk4otter'],
  ["request.setHeader('authorization', 'Xk4otter')", 'Xk4otter'],
])('hides the password in %s', (source, password) => {
  using folder = temporaryFolder('faultline-test-');
  const path = join(folder.path, 'client.mjs');
  writeFileSync(path, source);
  expect(hiddenWith(path, `got ${password}`)).toBe('got ***');
});

it('finds no password in a list of header names, or in a prefix', () => {
  using folder = temporaryFolder('faultline-test-');
  const path = join(folder.path, 'client.mjs');
  writeFileSync(path, "cors({ allowedHeaders: ['Authorization', 'Content-Type'], lockKey: 'order-' + n })");
  expect(hiddenWith(path, 'got Content-Type for order-1')).toBe('got Content-Type for order-1');
});
