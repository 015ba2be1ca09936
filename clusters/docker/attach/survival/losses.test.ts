import { expect, it } from 'vitest';
import { databaseHints } from '../../../../runner/registry/built-ins.js';
import { withHints } from '../../../shared/choose/candidate.js';
import { factsOf } from '../../compose/choose/facts.js';
import { projectOf } from '../../testing/compose-project.js';
import type { SeenMount } from './files.js';
import { whyStopMayLoseData, type Sighting } from './losses.js';

function disk(target: string, ...names: string[]): SeenMount {
  const files = names.map((name) => ({ path: `${target}/${name}`, bytes: 1, modifiedMs: 2 }));
  return { target, files, isInMemory: false, isDeleted: false, isComplete: true };
}

const tmpfs = (target: string, ...names: string[]): SeenMount => ({ ...disk(target, ...names), isInMemory: true });

function judged(command: string, mounts: readonly SeenMount[], more: Partial<Sighting> = {}): string | undefined {
  const project = projectOf(`db: { image: own, environment: { DIR: /data }, command: [sh, -c, "${command}"] }`);
  const service = withHints(factsOf(project, 'db'), databaseHints());
  return whyStopMayLoseData({ service, mounts, open: [], mayKeepData: true, createdMs: 1, hostMounts: [], ...more });
}

const DATA = disk('/data', 'values.db');
const AOF = disk('/data', 'dump.rdb', 'appendonly.aof');
const APPENDING = { open: ['/data/appendonly.aof'] };

it.each<[string, string, SeenMount[], Partial<Sighting>?]>([
  ['keeps /dev/shm/wal/1 on a tmpfs', 'store', [DATA, tmpfs('/dev/shm', 'wal/1')]],
  ['keeps /tmp/1.log on a tmpfs', 'gateway', [tmpfs('/tmp', '1.log')], { mayKeepData: false }],
  ['keeps /var/log/ib_logfile0 on a tmpfs', 'store', [DATA, tmpfs('/var/log', 'error.log', 'ib_logfile0')]],
  ['could not all be listed', 'store', [DATA, { ...tmpfs('/tmp'), isComplete: false }]],
  ['removed or replaced on the host', 'store', [{ ...DATA, isDeleted: true }]],
  ['only in memory', 'store', [disk('/data', 'server.log', 'server.pid', 'store.conf')]],
  ['only in memory', 'store', [DATA], { createdMs: 3 }],
  ['no append-only file', 'redis-server --appendonly yes', [AOF]],
  ['no append-only file', 'start', [disk('/data', 'dump.rdb')]],
  ['may restart without its keys', 'redis-server', [AOF], APPENDING],
  ['unlogged tables', 'postgres', [disk('/data', 'base/5/16384', 'base/5/16384_init')]],
  ['may remove /data', 'rm -rf $DIR/*; exec store', [DATA]],
  ['a new folder', 'store --data $(mktemp -d)', [DATA]],
])('spares a container (%s): %s', (why, command, mounts, ...[more]) => {
  expect(judged(command, mounts, more)).toContain(why);
});

it.each<[string, string, SeenMount[], Partial<Sighting>?]>([
  ['scratch files in memory', 'postgres', [DATA, tmpfs('/dev/shm', 'PostgreSQL.1'), tmpfs('/run', '.s.PGSQL.1.lock')]],
  ["a folder of the host's tmpfs", 'store', [tmpfs('/data', 'values.db')], { hostMounts: ['/data'] }],
  ['an old file that it has open', 'store', [DATA], { createdMs: 3, open: ['/data/values.db'] }],
  ['a log of writes', 'store', [disk('/data', '000003.log')]],
  ['an append-only file', 'redis-server --appendonly yes', [AOF], APPENDING],
  ['a command that removes a lock', 'rm -f /data/store.lock; exec store', [DATA]],
  ['no data of its own', 'gateway', [], { mayKeepData: false }],
])('may stop a container with %s', (_, command, mounts, ...[more]) => {
  expect(judged(command, mounts, more)).toBeUndefined();
});
