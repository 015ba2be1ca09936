import { describe, expect, it } from 'vitest';
import type { Tier } from '../../../src/control/tiers.js';
import { faultNote, type RecordedFault } from '../../../src/history/faults.js';
import { harmByName } from '../../../src/history/harm.js';
import { faultWords } from '../../analysis/notes.js';
import { NodeNames } from '../../store/node-names.js';
import { faultPhrase, uncapitalized } from './fault-phrase.js';

const tier = (name: string, ...nodes: string[]): Tier => ({ name, nodes, hasClients: false, keepsData: true });
const TIERS = [tier('API', 'n1', 'n2'), tier('worker', 'n3'), tier('db', 'n4', 'n5', 'n6')];
const LABELS = ['api-1', 'api-2', 'worker', 'db1', 'db2', 'db3'];
const NAMES = new NodeNames({ nodes: LABELS.map((label, i) => ({ name: `n${i + 1}`, label })), tiers: TIERS });
const SHARD = { sort: 'group', name: 'shard b', nodes: ['n2', 'n3', 'n4'] };

function fault(name: string, targets: string, more = {}): RecordedFault {
  const [, nemesis = '', kind] = /^(\w+)\/(.*)/.exec(name) ?? [];
  const note = faultNote({ kind, targets: targets.split(' '), ...more });
  return { ...note, nemesis, harm: harmByName(nemesis) } as RecordedFault;
}

function cut(kind: string, side: string, others: string, more = {}): RecordedFault {
  const deaf = (nodes: string, unheard: string) => nodes.split(' ').map((node) => [node, unheard.split(' ')] as const);
  const grudge = Object.fromEntries([...deaf(side, others), ...deaf(others, side)]);
  return fault(`partition/${kind}`, side, { grudge, ...more });
}

describe('a fault in a system with tiers', () => {
  const phrase = (one: RecordedFault, leader?: string) => faultPhrase(one, { nodes: 6, tiers: TIERS, leader }, '');

  it.each([
    [fault('kill/one', 'n5'), 'db2 was killed and down', 'kill one: db2'],
    [fault('pause/all', 'n2 n1'), 'API (2 nodes) was paused', 'pause all: API (2 nodes)'],
    [fault('pause/some', 'n5 n3'), 'worker and db2 were paused', 'pause some: worker, db2'],
    [fault('slow/one', 'n3'), 'Messages to and from worker delayed', 'slow one: worker'],
    [
      cut('between:n3/n4+n5+n6', 'n3', 'n4 n5 n6'),
      'worker was cut off from db (3 nodes)',
      'partition: worker cut off from db (3 nodes)',
    ],
    [
      cut('one-node', 'n5', 'n1 n2 n3 n4 n6'),
      'db2 was cut off from all other nodes',
      'partition: db2 cut off from all other nodes',
    ],
    [
      cut('one-node', 'n5', 'n4 n6', { scope: { sort: 'tier', ...TIERS[2] }, inside: true }),
      'db2 was cut off from the rest of db',
      'partition: db2 cut off from the rest of db',
    ],
    [
      fault('partition/from-to:n1+n2/n3', 'n3', { grudge: { n3: ['n1', 'n2'] } }),
      'Messages from API (2 nodes) to worker blocked',
      'partition from-to:API/worker',
    ],
    [
      fault('partition/node-deaf', 'n3', { grudge: { n3: ['n1', 'n2', 'n4', 'n5', 'n6'] } }),
      'worker was able to send but not receive',
      'partition node-deaf: worker',
    ],
  ])("has the user's names (%#)", (one, inRound, short) => {
    expect(NAMES.text(phrase(one))).toBe(inRound);
    expect(faultWords(one.nemesis, one, NAMES)).toBe(short);
  });

  it('is stored with the names of the nodes, and calls no gateway a follower', () => {
    expect(phrase(fault('pause/some', 'n1 n4'), 'n4')).toBe('Leader n4 (db) and n1 (API) were paused');
  });

  it("keeps the case of a tier's name", () => {
    expect(uncapitalized(phrase(fault('pause/all', 'n1 n2')), TIERS)).toBe('API (n1, n2) was paused');
    expect(phrase(fault('pause/all', 'n4 n5 n6'), 'n4')).toBe('db (n4, n5, n6) was paused');
  });
});

describe('a fault in a system with groups', () => {
  const groupLeaders = [
    { node: 'n1', group: 'a' },
    { node: 'n3', group: 'shard b' },
    { node: 'n1', group: 'rs2' },
  ];
  const inShard = { scope: SHARD };

  it.each([
    [
      cut('leader-from-group', 'n3', 'n2 n4', { ...inShard, inside: true }),
      'n3, the leader of shard b, was cut off from its group',
    ],
    [cut('leader', 'n3', 'n1 n2 n4 n5', inShard), 'n3, the leader of shard b, was cut off from all other nodes'],
    [fault('pause/some', 'n2 n3', inShard), 'n3, the leader of shard b, and n2 were paused'],
    [fault('pause/one', 'n2', inShard), 'n2 in shard b was paused'],
  ])('names the leader of its own group (%#)', (one, words) => {
    expect(faultPhrase(one, { nodes: 5, leader: 'n3', groupLeaders }, '')).toBe(words);
  });

  it('says which groups its target led, if it is aimed at none', () => {
    expect(faultPhrase(fault('pause/one', 'n1'), { nodes: 5, groupLeaders }, ' for 2 s')).toBe(
      'n1, the leader of shard a and rs2, was paused for 2 s',
    );
  });
});

it('names both sides of a cut that leaves most links intact, also without tiers and groups', () => {
  const one = cut('one-from-two', 'n2', 'n1 n5');
  expect(faultPhrase(one, { nodes: 5 }, '')).toBe('n2 was cut off from n1 and n5');
  expect(faultWords('partition', one)).toBe('partition: n2 cut off from n1, n5');
});

it('stays short for a system of equal nodes', () => {
  const one = cut('leader-in-minority', 'n1 n3', 'n2 n4 n5');
  expect(faultPhrase(one, { nodes: 5, leader: 'n3' }, '')).toBe('Leader n3 and follower n1 cut off');
  expect(faultWords('partition', one)).toBe('partition leader-in-minority: n1, n3');
});

it.each([
  ['outgoing', 'Messages from n1 held back'],
  ['incoming', 'Messages to n1 held back'],
  ['to-peers', 'Messages from n1 to some nodes held back'],
  ['side', 'n1 cut off for 5 s'],
])('gives the length of a jam only if it ends in a cut: %s', (kind, words) => {
  expect(faultPhrase(fault(`jam/${kind}`, 'n1'), { nodes: 5 }, ' for 5 s')).toBe(words);
});
