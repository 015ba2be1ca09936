import { expect, it } from 'vitest';
import type { Node } from '../../src/control/cluster.js';
import { hide } from '../../src/secrets/hide.js';
import { learnSecretsOfNodes } from './node-secrets.js';

it("hides the passwords of a plug-in's nodes, and those that only its provider knows", () => {
  const redact = (text: string): string => text.replace('Xk4otter', '***');
  const instance = { service: 'db', env: { DB_PASSWORD: 'Zq7wombat' }, argv: [], redact };
  learnSecretsOfNodes([{ instance } as unknown as Node]);
  expect(hide('got Xk4otter and Zq7wombat')).toBe('got *** and ***');
});
