import { afterEach, expect, it, vi } from 'vitest';
import type { Node } from '../src/internal.js';
import { flag, variable } from './deployed.js';

afterEach(() => void vi.unstubAllEnvs());

function container(env: Readonly<Record<string, string>>, argv: readonly string[] = []): Node {
  const readFile = async (path: string): Promise<string> => {
    if (path === '/run/secret') return 'from file\n';
    throw new Error('no such file');
  };
  return { instance: { label: 'db', env, argv, readFile } } as unknown as Node;
}

it.each([
  [['db', '--pass', 'a $B'], 'a $B'],
  [['db', '--pass=a=b'], 'a=b'],
  [['db', '--passive', 'yes'], undefined],
  [['sh', '-c', 'db --pass plain; true'], 'plain'],
  [['sh', '-c', "db --pass 'a $B'"], 'a $B'],
  [['sh', '-c', 'db --pass "a $B"'], 'a b'],
  [['sh', '-c', 'db --pass "${B:?must be set}${C:-c}"'], 'bc'],
  [['sh', '-c', 'db --pass "$(cat /run/secret)"'], 'from file'],
  [['sh', '-c', 'db --pass $(cat $FILE) --more'], 'from file'],
])('finds the flag in %j', async (argv, value) => {
  expect(await flag(container({ B: 'b', FILE: '/run/secret' }, argv), '--pass')).toBe(value);
});

it("prefers a file to the service's variable, and that to faultline's own", async () => {
  vi.stubEnv('PASS', 'own');
  expect(await variable(container({ PASS: 'set', PASS_FILE: '/run/secret' }), 'PASS')).toBe('from file');
  expect(await variable(container({ PASS: 'set' }), 'PASS')).toBe('set');
  expect(await variable(container({ PASS: '' }), 'PASS')).toBe('own');
  await expect(variable(container({ PASS_FILE: '/typo' }), 'PASS')).rejects.toThrow('cannot read PASS_FILE for db');
});
