import { expect, it } from 'vitest';
import { Permissions } from './permissions.js';
import type { Place } from './places.js';

const tcp = (host: string, port: number, name = host): Place => ({ kind: 'tcp', host, port, name });
const file = (path: string): Place => ({ kind: 'file', path });
const socket = (path: string): Place => ({ kind: 'socket', path });

it.each([
  ['localhost:9200', tcp('::1', 9200), tcp('127.0.0.1', 9201)],
  ['127.0.0.1:9200', tcp('0.0.0.0', 9200), tcp('127.0.0.2', 9200)],
  ['[fd00:0::1]:80', tcp('fd00::1', 80), tcp('fd00::2', 80)],
  ['10.0.0.1:*', tcp('10.0.0.1', 5), tcp('10.0.0.2', 5)],
  ['https://Auth.test/token', tcp('10.0.0.1', 443, 'auth.test'), tcp('10.0.0.1', 80, 'auth.test')],
  ['postgres://me:secret@db.test:5433/shop', tcp('10.0.0.1', 5433, 'db.test'), tcp('10.0.0.1', 5433)],
  ['data', file('/project/data/a'), file('/project/database')],
  ['./own.db', file('/project/own.db-wal'), file('/project/other.db')],
  ['/sockets', socket('/sockets/.s.PGSQL.5432'), socket('/other/.s.PGSQL.5432')],
  ['docker', socket('/elsewhere/podman.sock'), socket('/elsewhere/mysql.sock')],
  ['*', tcp('10.0.0.1', 1), file('/project/own.db')],
])('%s covers only what it names', (entry, covered, other) => {
  const permissions = new Permissions([entry], '/project');
  expect([permissions.cover(covered), permissions.cover(other)]).toEqual([true, false]);
});
