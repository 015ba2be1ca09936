import { expect, it } from 'vitest';
import type { Node } from '../../src/internal.js';
import { loginsOf } from './login.js';

function container(argv: readonly string[], env = {}, config = ''): Node {
  const readFile = async (path: string): Promise<string> => (path === '/nats.conf' ? config : '');
  return { instance: { argv, env, readFile } } as unknown as Node;
}

it.each([
  ['authorization { user: app, password: "a secret" }', [{ user: 'app', pass: 'a secret' }]],
  ['authorization {\n  # user: old, pass: old\n  username = app\n  pass = $PASS\n}', [{ user: 'app', pass: 'set' }]],
  ["authorization { token: 'secret' }", [{ auth_token: 'secret' }]],
  [
    'accounts { SYS { users: [{user: sys, password: a}] }, APP { users: [{"user": "app", "password": "b"}] } }',
    [
      { user: 'sys', pass: 'a' },
      { user: 'app', pass: 'b' },
    ],
  ],
])('finds the logins in %j', async (config, logins) => {
  const node = container(['sh', '-c', 'exec nats-server -c nats.conf'], { PASS: 'set' }, config);
  expect(await loginsOf(node, [node])).toEqual([{}, ...logins]);
});

it("tries the other nodes' logins after a node's own", async () => {
  const nodes = [container(['nats-server', '--auth', 'secret']), container(['nats-server'])] as const;
  expect(await loginsOf(nodes[1], nodes)).toEqual([{}, { auth_token: 'secret' }]);
});
