import { describe, expect, it } from 'vitest';
import { planRun, subjectOf } from '../../../tests/support/implied-target.js';
import { nemeses, systems } from '../../registry/built-ins.js';
import type { System } from '../../../src/plugin/system.js';
import { FaultTable } from './fault-table.js';
import { askedFaults, chooseNemeses, refuseKinds } from './nemeses.js';

describe('requested fault kinds', () => {
  it('restrict their nemesis, in the given order, unless the whole nemesis is also requested', () => {
    expect(askedFaults(['partition/leader', 'kill', 'partition/one-node'], nemeses)).toEqual({
      names: ['partition', 'kill'],
      kinds: { partition: ['leader', 'one-node'] },
    });
    expect(askedFaults(['partition/leader', 'partition'], nemeses)).toEqual({ names: ['partition'], kinds: {} });
  });

  it.each([
    ['partition/leadr', /unknown kind of partition "leadr"\. Did you mean leader\?/],
    ['partitoin/leader', /unknown nemesis "partitoin"\. Did you mean partition\?/],
    ['kill/', /unknown kind of kill ""/],
  ])('are refused if there is no %s', (word, message) => {
    expect(() => askedFaults([word], nemeses)).toThrow(message);
  });

  it.each([
    [
      'on fewer nodes than they take',
      { nodes: 3, nemesis: ['partition/majority-minority'] },
      /it needs 5 nodes, but the run has 3/,
    ],
    [
      'where the system does not stand them',
      { system: 'etcd', nemesis: ['disk/lost-directory'] },
      /etcd is not designed to survive this fault/,
    ],
  ])('are refused %s', (_, options, message) => {
    expect(() => planRun(options, 1, 0)).toThrow(message);
  });

  it('are rejected on a host that does not support them', () => {
    const host = {
      provider: 'local',
      capabilities: new Map([
        ['full-disk' as const, { ok: false as const, why: 'it is not root', remedy: 'Be root.' }],
      ]),
    };
    const table = new FaultTable(subjectOf(systems['paxos'] as System), { cluster: 'local', nodes: 3 }, host as never);
    expect(() => refuseKinds({ disk: ['full-disk'] }, table)).toThrow(
      /--nemesis disk\/full-disk: it needs to .*, but it is not root/,
    );
  });

  it.each(['local', 'sim'])('are repeated by the command of a run on the cluster %s', (cluster) => {
    expect(planRun({ cluster, nemesis: ['partition/leader', 'kill'] }, 1, 0).command).toContain(
      '--nemesis partition/leader,kill',
    );
  });

  it('are the only kinds used, regardless of the node count that the seed draws', () => {
    for (let seed = 0; seed < 20; seed++) {
      const { paces, nodes } = planRun({ cluster: 'sim', nemesis: ['partition/majority-minority', 'kill'] }, seed, 0);
      expect([paces?.['partition']?.kinds, nodes]).toEqual([['majority-minority'], 5]);
    }
  });
});

describe('a nemesis that needs more nodes', () => {
  it('is skipped, or rejected if it was requested', () => {
    expect(planRun({ nodes: 1 }, 1, 0).nemeses).toEqual([
      'kill',
      'pause',
      'terminate',
      'memory',
      'clock',
      'power',
      'disk',
      'abandon',
    ]);
    expect(() => planRun({ nodes: 1, nemesis: ['kill', 'partition'] }, 1, 0)).toThrow(
      /--nemesis partition: it needs 2 nodes, but the run has 1/,
    );
    expect(() => planRun({ nodes: 2, nemesis: ['members'] }, 1, 0)).toThrow(
      /--nemesis members: it needs 3 nodes, but the run has 2/,
    );
  });

  it('is allowed in simulation, where the seed draws the node count', () => {
    expect(planRun({ cluster: 'sim', nemesis: ['members'] }, 1, 0).nodes).toBeGreaterThanOrEqual(3);
  });
});

it('leaves a nemesis that runs only if named out of all, but accepts its name', () => {
  const system = { ...systems['etcd'], onlyIfNamed: { kill: 'it needs an operator' } } as System;
  const table = new FaultTable(subjectOf(system), { cluster: 'local', nodes: 3 });
  expect(chooseNemeses(undefined, table).nemeses).not.toContain('kill');
  expect(chooseNemeses(['kill/one'], table).nemeses).toEqual(['kill']);
});
