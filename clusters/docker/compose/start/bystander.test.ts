import { expect, it } from 'vitest';
import { messageOf } from '../../../../src/internal.js';
import type { NodeService } from '../../../shared/choose/nodes.js';
import type { Inspected } from '../../inspect.js';
import { treeOf } from './activity.js';
import { Bystanders, hintWithout } from './bystander.js';

const DB: NodeService = { service: 'db', hasClients: true, port: 5432, peerPorts: [] };

interface Case {
  /** The commands of a process and its children. */
  readonly runs?: readonly string[];
  readonly exitCode?: number;
  readonly isLeftBehind?: boolean;
  readonly Health?: { readonly Status: string };
  readonly guessed?: 'likely';
  readonly isAlone?: boolean;
  /** Whether the children are new at each look. */
  readonly isBusy?: boolean;
}

async function verdictOn({ runs = [], exitCode, isLeftBehind = false, Health, guessed, isAlone, isBusy }: Case) {
  const node: NodeService = { ...DB, service: 'tool', guessed: guessed ?? 'doubtful' };
  let looks = 0;
  const bystanders = new Bystanders(isAlone === true ? [node] : [DB, node], async () => {
    const first = isBusy === true ? 10 * ++looks : 10;
    return treeOf(
      runs.map((command, i) => (i === 0 ? ['1', '0', command] : [`${first + i}`, '1', command])),
      '1',
    );
  });
  const info = { Id: 'id', State: { Running: exitCode === undefined, ExitCode: exitCode ?? 0, Health } } as Inspected;
  const look = (): Promise<void> => bystanders.refuse({ node, info, isLeftBehind });
  return look()
    .then(look)
    .then(
      () => 'stays',
      (error: unknown) => messageOf(error).replace(/.*but /, ''),
    );
}

it.each<[Case, string]>([
  [{ runs: ['sh /tool.sh', 'sleep 9999'] }, 'only sleeps'],
  [{ runs: ['tail -f /dev/null'] }, 'only sleeps'],
  [{ exitCode: 0 }, 'ends like a job'],
  [{ runs: ['node web.js'], isLeftBehind: true }, 'never listens on port 5432'],
  [{ runs: ['sh /follow.sh', 'pg_basebackup -h db'] }, 'stays'],
  [{ runs: ['sh /follow.sh', 'sleep 60'] }, 'stays'],
  [{ runs: ['sh /follow.sh', 'cat'], isBusy: true }, 'stays'],
  [{ runs: ['tail -f /dev/null', 'postgres -D /data'] }, 'stays'],
  [{ exitCode: 1, isLeftBehind: true }, 'stays'],
  [{ runs: ['patroni'], isLeftBehind: true, guessed: 'likely' }, 'stays'],
  [{ runs: ['postgres'], isLeftBehind: true, Health: { Status: 'unhealthy' } }, 'stays'],
  [{ exitCode: 0, isAlone: true }, 'stays'],
])('a guessed node with %j %s', async (state, expected) => expect(await verdictOn(state)).toBe(expected));

it.each([
  [['tool'], 'name the nodes with --service.'],
  [['db', 'tool'], "export const nodes = ['db'];"],
  [['a', 'a', 'b', 'tool'], '--service a,b'],
])('says how to choose among %j', (services, hint) => {
  expect(
    hintWithout(
      'tool',
      services.map((service) => ({ ...DB, service })),
    ),
  ).toContain(hint);
});

it('gives the clients to another tier only if theirs runs without opening its port', () => {
  const nodes: NodeService[] = [DB, { ...DB, service: 'gateway', hasClients: false, mayServe: true }];
  const refuse = (among: readonly NodeService[], Running: boolean) => (): void =>
    new Bystanders(among, async () => undefined).refuseTier([{ node: DB, info: { State: { Running } } as Inspected }]);
  expect(refuse(nodes, true)).toThrow(expect.objectContaining({ answers: { silent: ['db'] } }));
  expect(refuse(nodes, true)).toThrow(`nothing listens for clients at db:${DB.port}`);
  expect(refuse(nodes, false)).not.toThrow();
  expect(refuse([DB], true)).not.toThrow();
});
