import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { describeProcesses, parseBsdListing } from './process-list.js';
import { findProcess, type ProcessInfo } from './process-table.js';

it('describes a process of this machine with its port, and leaves out one that is gone', async () => {
  await using server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const self = findProcess(process.pid) as ProcessInfo;
  const [first, ...others] = await describeProcesses([self, { ...self, pid: 2 ** 22 }]);
  expect(first).toMatchObject({ pid: process.pid, parent: process.ppid, isFork: false });
  expect(first?.ports).toContain((server.address() as AddressInfo).port);
  expect(first?.command).toContain('node');
  expect(others).toEqual([]);
});

it('reads the output of ps and lsof', () => {
  const entry = { pgid: 9, session: 9, state: 'alive', isHeld: false } as const;
  const all = [
    { ...entry, pid: 9, parent: 90, startTicks: 'Sat-Jan-9-01:00:05-2027' },
    { ...entry, pid: 90, parent: 1, startTicks: 'Sat-Jan-9-01:00:00-2027' },
  ];
  const table = '    9       44 postgres: checkpointer\n   90     4004 postgres -D data\n';
  expect(parseBsdListing(all, table, 'p90\nf6\nn*:5432\nf7\nn[::1]:5433\n')).toMatchObject([
    { pid: 90, isFork: false, ports: [5432, 5433], command: 'postgres -D data' },
    { pid: 9, isFork: true, ports: [], command: 'postgres: checkpointer' },
  ]);
});
