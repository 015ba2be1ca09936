import { expect, it } from 'vitest';
import { programIn } from './process-lister.js';

const listed = (pid: number, parent: number, cgroup: string) => ({
  pid,
  parent,
  cgroup,
  start: `${pid}`,
  isFork: false,
  ports: [],
  command: 'sh',
});

it.each([
  ['a helper', '0::/../4f3a', '0::/'],
  ['the container itself', '0::/', '0::/'],
])('finds the program among a probe and a sidecar, as seen from %s', (_, cgroup, ownCgroup) => {
  const processes = [
    listed(1, 0, '0::/../sidecar'),
    listed(2, 0, cgroup),
    listed(3, 2, cgroup),
    listed(4, 3, cgroup),
    listed(5, 0, cgroup),
    listed(6, 0, ownCgroup),
  ];
  expect(programIn({ processes, ownCgroup }, 'containerd://4f3a').map(({ pid }) => pid)).toEqual([2, 3, 4]);
});
