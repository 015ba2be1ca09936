// @module-tag own-process
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { connect, createServer, type AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { listProcesses, type ProcessInfo } from '../../shared/programs/process-table.js';
import { ClosedConnections } from './closed-connections.js';
import { canTellDiallers, type Connection } from './connections.js';

vi.mock('../../shared/programs/process-table.js', () => ({ listProcesses: vi.fn(() => []) }));

const [PEER, CLIENT] = [7000, 7001];
const NO_PROCESSES = new Map<number, string>();

function row(from: number, to: number, inode = '0'): Connection {
  const place = (port: number) => ({ address: '0100007F', port });
  return { local: place(from), remote: place(to), listens: false, lingers: inode === '0', inode };
}

function watch(peer = PEER): ClosedConnections {
  const ports = [peer, CLIENT].map((port) => [port, { node: 'n1', isForPeers: port === peer }] as const);
  return new ClosedConnections(new Map(ports));
}

/** Shows ten tables, and returns the suspect ports. */
function check(closed: ClosedConnections, tableAt: (i: number) => readonly Connection[]): readonly number[] {
  for (let i = 0; i < 10; i++) {
    closed.beforeTable(NO_PROCESSES);
    closed.account(closed.newIn(tableAt(i), new Set()), NO_PROCESSES);
  }
  return closed.suspects;
}

const oneMore = (i: number): readonly Connection[] => [row(40_000 + i, PEER)];

describe.skipIf(!canTellDiallers)('closed connections to a node (need Linux)', () => {
  it('are suspect if new ones keep appearing, whichever end has closed first', () => {
    expect(check(watch(), oneMore)).toEqual([PEER]);
    expect(check(watch(), (i) => [row(PEER, 40_000 + i)])).toEqual([PEER]);
  });

  it.each<[string, (i: number) => readonly Connection[]]>([
    ['have all closed at once', (i) => Array.from({ length: i < 3 ? 0 : 50 }, (_, j) => row(40_000 + j, PEER))],
    ['were seen while they were open', (i) => [row(40_000 + i, PEER), row(40_001 + i, PEER, '42')]],
    ['may be those of a client in another thread', (i) => [row(40_000 + i, CLIENT)]],
    ['may be those of a command that has ended', (i) => (spawnSync(process.execPath, ['--version']), oneMore(i))],
  ])('are not suspect if they %s', (_, tableAt) => {
    expect(check(watch(), tableAt)).toEqual([]);
  });

  it('are not suspect while a client runs as a program', () => {
    vi.mocked(listProcesses).mockReturnValue([{ pid: 1, parent: process.pid } as ProcessInfo]);
    onTestFinished(() => void vi.mocked(listProcesses).mockReturnValue([]));
    expect(check(watch(), oneMore)).toEqual([]);
  });

  it('are not suspect once the node was seen to connect to itself', () => {
    const closed = watch();
    check(closed, oneMore);
    closed.noteOwnConnection(PEER);
    expect(closed.suspects).toEqual([]);
  });

  it('leave out those of this process, even if it gave up before it was connected', async () => {
    await using server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const closed = watch(port);
    const socket = connect(port, '127.0.0.1');
    await once(socket, 'connectionAttempt');
    await new Promise((resolve) => process.nextTick(resolve));
    const from = socket.localPort ?? expect.unreachable();
    socket.destroy();
    expect(closed.newIn([row(from, port), row(1, port)], new Set())).toEqual([port]);
  });
});
