import { expect, it } from 'vitest';
import { Announcements } from './announcements.js';

function isAnnounced(answer: string, name: string, port: number): boolean {
  const announcements = new Announcements();
  announcements.hear(answer);
  return announcements.include({ kind: 'tcp', host: /^\d/.test(name) ? name : '10.9.9.9', name, port }, [9042]);
}

it.each([
  ['Sentinel', '*2\r\n$8\r\n10.0.0.7\r\n$4\r\n6380\r\n', '10.0.0.7', 6380],
  ['Redis Cluster', '-MOVED 3999 10.0.0.7:7001\r\n', '10.0.0.7', 7001],
  ['MongoDB', '\x04hosts\0\x020\0\x0a\0\0\0db2:27018\0', 'db2', 27_018],
  ['Kafka', '\0\0\0\x02\x08broker2\0\0\x23\x84\0', 'broker2', 9092],
  ['Cassandra', '\0\0\0\x04\x0a\0\0\x07', '10.0.0.7', 9042],
  ['a redirect', 'HTTP/1.1 307 Temporary Redirect\r\nLocation: https://leader.test/key\r\n', 'leader.test', 443],
])('knows how %s announces a member', (_, answer, name, port) => {
  expect(isAnnounced(answer, name, port)).toBe(true);
});

it.each([
  ['10.0.0.7', 7002],
  ['10.0.0.7', 700],
  ['10.0.0.7', 9042],
  ['10.0.0.70', 7001],
  ['0.0.0.7', 7001],
])('does not take %s:%d for 10.0.0.7:7001', (name, port) => {
  expect(isAnnounced('-MOVED 3999 10.0.0.7:7001\r\n', name, port)).toBe(false);
});

it('keeps the first and the latest answers of a long run', () => {
  const announcements = new Announcements();
  for (const text of ['db1:1001 ', ...Array.from({ length: 10 }, () => ' '.repeat(2 ** 20)), 'db2:1002 '])
    announcements.hear(text);
  const known = [1, 2].map((n) => announcements.include({ kind: 'tcp', host: `db${n}`, port: 1000 + n }, []));
  expect(known).toEqual([true, true]);
});
