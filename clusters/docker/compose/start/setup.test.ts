import { expect, it } from 'vitest';
import { treeOf } from './activity.js';
import { SetupWatch, type Sighting, type Worker } from './setup.js';

/** Processes are separated by commas, and each `>` makes one a child of the last one above it. */
function sighting(processes: string, more: Partial<Sighting> = {}, generation = 0): Sighting {
  const parents: string[] = [];
  const rows = processes.split(', ').map((text, i) => {
    const depth = text.search(/[^>]/);
    parents[depth] = `${generation}.${i}`;
    return [`${generation}.${i}`, parents[depth - 1] ?? '', text.slice(depth)];
  });
  const healthCheck = ['9', '', 'sleep 1'];
  const main = treeOf([...rows, healthCheck], `${generation}.0`);
  return { main, lines: [], isServing: false, restarts: 0, isRestarting: false, ...more };
}

/** Looks once a second, and says how and when the wait ends. */
function outcome(watch: SetupWatch, at: (second: number) => Sighting): string {
  let second = 0;
  while (watch.see(at(second), second * 1000) === 'working') second++;
  return `${watch.state} at ${second}`;
}

const loop = (second: number): Sighting =>
  sighting('sh -c loop, >sleep 2', { lines: [`${second}: still fine`] }, Math.floor(second / 2));
const word = (second: number): string => String(second).replace(/\d/g, (digit) => 'abcdefghij'.charAt(Number(digit)));

it.each<[string, Worker, (second: number) => Sighting, string]>([
  ['ends in sleep infinity', 'job', (s) => sighting(s < 5 ? 'sh x, >psql' : 'sleep infinity'), 'done at 5'],
  ['ends in tail', 'maybe', (s) => sighting(`tini, >bash x, >>${s < 5 ? 'curl' : 'tail -f /dev/null'}`), 'done at 5'],
  ['waits for its terminal', 'job', () => sighting('/bin/bash'), 'done at 0'],
  ['works behind a tail', 'job', (s) => sighting(s < 9 ? 'sh x, >tail -f a, >psql' : 'sh x, >tail -f a'), 'done at 9'],
  ['sleeps first', 'maybe', (s) => sighting(s < 90 ? 'sh x, >sleep 90' : 'sleep 1d'), 'done at 90'],
  ['turns out to be a server', 'maybe', (s) => sighting('node app', { isServing: s > 2 }), 'done at 3'],
  ['is silent', 'maybe', () => sighting('node worker'), 'endless at 30'],
  ['is silent', 'job', () => sighting('node setup'), 'endless at 120'],
  ['repeats itself', 'job', loop, 'endless at 122'],
  ['polls with brief commands', 'job', (s) => (s === 40 ? sighting('sh -c loop, >psql') : loop(s)), 'endless at 122'],
  ['has news for long', 'job', (s) => sighting('java', { lines: [word(Math.min(s, 100))] }), 'endless at 220'],
  ['has news forever', 'job', (s) => sighting('java', { lines: [word(s)] }), 'endless at 300'],
  ['fails again and again', 'job', (s) => sighting('psql', { restarts: s }), 'endless at 15'],
  [
    'has a long delay before its restart',
    'maybe',
    (s) => sighting(s < 50 ? 'psql' : 'sleep infinity', { restarts: 9, isRestarting: s < 50 }),
    'done at 50',
  ],
  ['watches files', 'job', (s) => sighting(s < 9 ? 'yarn build' : 'yarn build, >esbuild --watch'), 'done at 13'],
  ['says so', 'job', (s) => sighting('tsc', { lines: s < 20 ? [] : ['Watching for file changes.'] }), 'done at 24'],
  ['builds for good', 'watcher', (s) => sighting('yarn build', { lines: [word(Math.min(s, 3))] }), 'done at 7'],
  ['is only a server', 'node', () => sighting('postgres, >postgres: checkpointer'), 'done at 0'],
  ['stays below a script', 'node', () => sighting('sh rabbitmq-server, >beam, >>sh -s disksup, >tee log'), 'done at 1'],
  ['is kept alive by a loop', 'node', () => sighting('sh x, >mysqld, >sleep 60'), 'done at 1'],
  [
    'serves while its script turns on login',
    'node',
    (s) => sighting(s > 6 ? 'etcd' : `bash entry.sh, >bash setup.sh, >>etcd, >>${s < 3 ? 'sleep 3' : 'etcdctl'}`),
    'done at 7',
  ],
  ['has a script in the background', 'node', (s) => sighting(s < 20 ? 'db, >sh x, >>sleep 20' : 'db'), 'done at 20'],
  ['runs two programs for good', 'node', () => sighting('sh x, >db, >agent'), 'endless at 12'],
])('waits for a container that %s (%s)', (_, worker, at, end) => expect(outcome(new SetupWatch(worker), at)).toBe(end));

it('waits longer for a silent service that alsoStart names', () =>
  expect(outcome(new SetupWatch('maybe', Infinity), () => sighting('node setup'))).toBe('endless at 300'));

it.each([
  [loop, 'endless at 5'],
  [(s: number) => sighting('java', { lines: [word(s)] }), 'endless at 15'],
])('waits only briefly for one that did not end in an earlier copy (%#)', (at, end) => {
  const first = new SetupWatch('job');
  outcome(first, at);
  expect(outcome(new SetupWatch('job', first.learned), at)).toBe(end);
});
