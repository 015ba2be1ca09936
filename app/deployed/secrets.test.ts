import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import type { Node } from '../../src/control/cluster.js';
import { temporaryFolder } from '../shared/temporary-folder.js';
import { clientHider, secretHider } from './secrets.js';

it('hides the passwords that a client file contains, also on the console', () => {
  using folder = temporaryFolder('faultline-test-');
  const path = join(folder.path, 'client.mjs');
  writeFileSync(
    path,
    `const token = await login({ password: 'Zq7 wombat', secret: Yy5badger }, process.env.SHOP_PASS ?? "hunter-two");
     export const connect = ({ host }) => open(\`amqp://app:Xk4otter@\${host}\`, { password: settings.login });`,
  );
  const print = vi.spyOn(console, 'error').mockReturnValue();
  const hide = clientHider(path);
  expect(hide('await settings.login: Zq7 wombat, Yy5badger, hunter-two')).toBe('await settings.login: ***, ***, ***');
  const { error: printError } = console;
  printError('cannot log in with %s', 'Xk4otter');
  expect(print).toHaveBeenCalledWith('cannot log in with ***');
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
  expect(clientHider(path)(`got ${password}`)).toBe('got ***');
});

it('finds no password in a list of header names', () => {
  using folder = temporaryFolder('faultline-test-');
  const path = join(folder.path, 'client.mjs');
  writeFileSync(path, "cors({ allowedHeaders: ['Authorization', 'Content-Type'] })");
  expect(clientHider(path)('got Content-Type')).toBe('got Content-Type');
});

it('hides the passwords that only the provider knows', () => {
  const instance = { service: 'db', env: {}, argv: [], redact: (text: string) => text.replace('Xk4otter', '***') };
  expect(secretHider([{ instance } as unknown as Node])('got Xk4otter')).toBe('got ***');
});
