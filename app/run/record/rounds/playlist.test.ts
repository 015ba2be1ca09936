import { describe, expect, it } from 'vitest';
import { rememberGroups } from '../../../../src/plugin/known-groups.js';
import type { Round } from '../../../store/rounds.js';
import type { Recording } from '../recording.js';
import type { LoadLength } from './load-length.js';
import { Places } from './places.js';
import { Playlist, type Turn } from './playlist.js';

const round = (sequence: string, fault = 'kill/one', more = {}): Round => ({
  sequence,
  steps: [{ fault, at: 'leader', to: {}, ...more }],
  calm: 0,
});
const ROUNDS = [round('probe'), round('depose'), round('blackout', 'power/all'), round('freeze')];
const SHARD_ROUNDS = [round('shards'), round('shards', 'partition/one-node', { with: { inside: true } })];
const GROUPS = { a: ['n1', 'n2', 'n3'], b: ['n3', 'n4', 'n5'] };

function playlistOf({ groups = {}, tiers = undefined as unknown, rounds = ROUNDS, nodes = 5, plan = {} }) {
  const cluster = { nodes: Array.from({ length: nodes }, (_, i) => ({ name: `n${i + 1}` })) };
  const recording = {
    run: { cluster, tiers, system: {} },
    plan: {
      nodes,
      seed: 0,
      shardRounds: SHARD_ROUNDS,
      timeMs: 60_000,
      leastTimeMs: 30_000,
      timing: { failover: true },
      ...plan,
    },
  } as unknown as Recording;
  rememberGroups(recording.run, groups);
  const length = { shardsMs: 0, elapsedMs: 0, leftMs: 60_000 } as LoadLength;
  const places = new Places(recording.run);
  const playlist = new Playlist(rounds, recording, places, length);
  const take = (count: number) => Array.from({ length: count }, () => words(playlist.next()));
  return { playlist, places, length, take };
}

function words(turn: Turn | undefined): string {
  const { sequence, steps } = turn?.round ?? round('none');
  const what = sequence === 'shards' ? steps[0]?.fault : sequence;
  return `${what} ${turn?.place.node ?? turn?.place.scope?.name ?? 'everywhere'}`;
}

describe('a system with groups', () => {
  it('loses the leader of each group in each way, and then takes turns through the groups', () => {
    expect(playlistOf({ groups: GROUPS }).take(10)).toEqual([
      'probe a',
      'kill/one a',
      'kill/one b',
      'partition/one-node a',
      'partition/one-node b',
      'depose b',
      'kill/one a',
      'blackout everywhere',
      'kill/one b',
      'freeze a',
    ]);
  });

  it('is touring until each group has had its rounds', () => {
    const { playlist, take } = playlistOf({ groups: GROUPS });
    take(4);
    expect(playlist.isTouring).toBe(true);
    take(1);
    expect(playlist.isTouring).toBe(false);
  });

  it('finishes one way of losing the leader in all groups, but begins no further one once time is short', () => {
    const { take, length } = playlistOf({ groups: GROUPS });
    take(2);
    length.shardsMs = 130_000;
    expect(take(2)).toEqual(['kill/one b', 'depose b']);
  });
});

it('gives the groups about a quarter of --time', () => {
  const { take, length } = playlistOf({ groups: GROUPS, plan: { leastTimeMs: undefined } });
  take(2);
  length.shardsMs = 16_000;
  expect(take(2)).toEqual(['kill/one b', 'depose b']);
});

describe('a system without groups', () => {
  it('treats each node as a leader after eight other rounds', () => {
    const turns = playlistOf({}).take(15);
    expect(turns.slice(9, 14)).toEqual(['n1', 'n2', 'n3', 'n4', 'n5'].map((node) => `kill/one ${node}`));
    expect(turns[14]).toBe('partition/one-from-two n1');
  });

  it('does that earlier if half of the load is over', () => {
    const { take, length } = playlistOf({});
    Object.assign(length, { elapsedMs: 31_000, leftMs: 29_000 });
    expect(take(20).indexOf('kill/one n1')).toBe(3);
  });

  it.each([
    ['three nodes', { nodes: 3 }],
    ['a known database', { plan: { deployed: { database: {} } } }],
  ])('does not look for shards in %s', (_, setting) => {
    expect(
      playlistOf(setting)
        .take(20)
        .filter((turn) => !turn.endsWith('everywhere')),
    ).toEqual([]);
  });
});

describe('a system with tiers', () => {
  const tiers = [
    { name: 'gateway', nodes: ['n1', 'n2'], keepsData: false },
    { name: 'master', nodes: ['n3', 'n4', 'n5'], keepsData: true },
    { name: 'volume', nodes: ['n6', 'n7'], keepsData: true },
  ];
  const rounds = [round('depose'), round('freeze')];

  it('plays elections in each tier that may have a leader', () => {
    expect(playlistOf({ tiers, rounds, nodes: 7 }).take(2)).toEqual(['depose master', 'freeze volume']);
  });

  it('plays them in the groups, and in a tier that reports none', () => {
    const { take } = playlistOf({ tiers, rounds, groups: { a: ['n6', 'n7'] }, nodes: 7, plan: { shardRounds: [] } });
    expect(take(2)).toEqual(['depose a', 'freeze master']);
  });

  it("plays them only in the leader's tier once that is known", () => {
    const { take, places } = playlistOf({ tiers, rounds, nodes: 7 });
    places.whole.leaders.latest = 'n4';
    expect(take(2)).toEqual(['depose master', 'freeze master']);
  });
});
