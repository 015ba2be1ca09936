import { describe, expect, it } from 'vitest';
import { NOT_RECOVERED } from '../../../src/history/notes.js';
import type { Op } from '../../../src/history/op.js';
import { planRun } from '../../../tests/support/implied-target.js';
import type { Round } from '../../store/rounds.js';
import { youngLivesOf } from '../../store/young-lives.js';
import { dryRun } from '../record/testing/dry-run.js';
import { courseOf, type Course } from './course.js';
import { nextDetour, withDetour, type Detour } from './detours.js';
import { Findings } from './findings.js';
import { isCutShort, restOf, youngPlan } from './next-plan.js';
import type { Circumstances, Sighting } from './sighting.js';

const CUT: Circumstances = { timeNs: 0, nemesis: 'partition', sequence: 'depose', point: undefined };
const POWER: Circumstances = { ...CUT, nemesis: 'power', sequence: 'blackout' };
const at = (path: string): Circumstances => ({
  ...POWER,
  point: { phase: 'serving', side: 'after', step: 'write', path },
});
const CLAIM = { nature: 'claim' } as const;
const TABLE = { unsyncedFile: '#.sst' };
const UNSYNCED = { disk: 'likely' } as const;

function seen(name: string, fault?: Circumstances, more: Partial<Sighting> = {}): Sighting {
  const isAnswer = ['stale read', 'aborted write seen', 'duplicate'].includes(name);
  return {
    name,
    kind: name,
    symptoms: [],
    isKnown: false,
    isMute: false,
    nature: name === 'stuck' ? 'failure' : isAnswer ? 'answer' : 'divergence',
    fault,
    disk: fault?.nemesis === 'power' ? 'possible' : 'none',
    unsyncedFile: undefined,
    operation: undefined,
    ...more,
  };
}

function distinct(...sightings: Sighting[]): number {
  const findings = new Findings<undefined>();
  for (const [i, sighting] of sightings.entries()) findings.add(sighting, undefined, i + 1);
  return findings.all.length;
}

describe('the findings of several lives', () => {
  it.each([
    ['one name under two faults', seen('lost write', CUT), seen('lost write', { ...CUT, nemesis: 'kill' })],
    ['a stale read under any fault', seen('stale read', CUT), seen('stale read', POWER)],
    ['an exit that says nothing', seen('stuck', CUT), seen('exit code #', CUT, { nature: 'failure', isMute: true })],
    ['two signs of replicas that have diverged', seen('lost write', CUT), seen('replicas disagree', CUT)],
    ['a wrong answer beside replicas that have diverged', seen('stale read', CUT), seen('lost write', CUT)],
    ['a loss that a power failure only accompanied', seen('lost write', CUT), seen('lost write', POWER)],
    ['any wrong answer after lost data', seen('lost write', POWER, UNSYNCED), seen('stale read', POWER)],
    ['two sorts of wrong claim to lead', seen('two leaders', CUT, CLAIM), seen('reused term', CUT, CLAIM)],
    ['names that came together', seen('lost write', CUT, { symptoms: ['stuck'] }), seen('stuck', CUT)],
    [
      'a failed start and a loss after cuts that damaged the same file',
      seen('bad table', POWER, { ...TABLE, nature: 'failure' }),
      seen('lost write', at('log'), { ...TABLE, ...UNSYNCED }),
    ],
    ['what needs no fault, under a fault', seen('stale read'), seen('stale read', POWER)],
    ['a finding that a life went on past', seen('stale read'), seen('stale read', CUT, { isKnown: true })],
  ])('are one for %s', (_, first, second) => expect(distinct(first, second)).toBe(1));

  it.each([
    ['a loss in a partition, and one of unsynced data', seen('lost write', CUT), seen('lost write', POWER, UNSYNCED)],
    ['the same in the other order', seen('lost write', POWER, UNSYNCED), seen('lost write', CUT)],
    ['two wrong answers that leave the state intact', seen('stale read', CUT), seen('aborted write seen', CUT)],
    ['a loss and a write that took effect twice', seen('lost write', CUT), seen('duplicate', CUT)],
    ['what needs no fault, and another name', seen('stale read'), seen('lost write', CUT)],
    ['a wrong claim to lead and a stale read', seen('two leaders', CUT, CLAIM), seen('stale read', CUT)],
    [
      'a crash that has come with a loss, and then without one',
      seen('lost write', at('log'), { symptoms: ['no manifest'] }),
      seen('no manifest', at('manifest'), { kind: 'crash', nature: 'failure' }),
    ],
    ['a failure and a loss', seen('stuck', POWER), seen('lost write', POWER)],
    ['two names at two files', seen('lost write', at('log')), seen('resurrected key', at('table'))],
    ['a new finding after a known one', seen('lost write', CUT, { isKnown: true }), seen('replicas disagree', CUT)],
  ])('are two for %s', (_, first, second) => expect(distinct(first, second)).toBe(2));
});

describe('the detours around a finding', () => {
  function detours(...sightings: Sighting[]): (string | undefined)[] {
    const taken: Detour[] = [];
    return sightings.map((_, i) => {
      const detour = nextDetour(sightings.slice(0, i + 1), taken);
      if (detour !== undefined) taken.push(detour);
      return detour && `${detour.sort} ${detour.name}`;
    });
  }

  it('widen from its sequence to its fault, and end once lives go on past it', () => {
    const same = Array.from({ length: 5 }, () => seen('lost write', CUT));
    expect(detours(...same)).toEqual([
      undefined,
      'sequence depose',
      'fault partition',
      'finding lost write',
      undefined,
    ]);
  });

  it('leave out one file after the other, and at the third their fault', () => {
    const sightings = ['a', 'a', 'b', 'c'].map((path) => seen('stuck', at(path)));
    expect(detours(...sightings)).toEqual([undefined, 'file a', 'file b', 'fault power']);
  });

  it('begin at once if it needs no fault', () => {
    const sighting = seen('stale read', undefined, { operation: 'cas' });
    expect(detours(sighting, sighting)).toEqual(['operation cas', 'finding stale read']);
  });
});

describe('the plan of the next life', async () => {
  const plan = planRun({}, 1, 0);
  const whole = await dryRun(plan);
  const firsts = ['depose', 'blackout'].map((name) => plan.rounds?.find(({ sequence }) => sequence === name) as Round);
  const course: Course = {
    startMs: 3000,
    loadMs: 10_000,
    rounds: firsts.map((planned, i) => ({
      planned,
      start: { number: i + 1, sequence: planned.sequence, leader: 'n1', loadMs: 60_000 },
      end: { elections: [], unitMs: 500, unitFrom: 'leader' },
      fromNs: 0,
      ms: 3000,
    })),
  };

  it('is needed only if much of the load is left', () => {
    expect(isCutShort(plan, course)).toBe(true);
    const rounds = course.rounds.map((round) => ({ ...round, fromNs: 58e9 }));
    expect(isCutShort(plan, { ...course, rounds })).toBe(false);
  });

  it('gets the time that the last one spent waiting for a stuck system', () => {
    const note = (second: number, f: string, value: unknown) =>
      ({ index: second, time: second * 1e9, process: 'runner', type: 'info', f, value }) as Op;
    const [{ start, end }] = course.rounds as [Course['rounds'][number]];
    const notes = [note(1, 'phase', 'load'), note(2, 'round', start), note(11, 'round-end', end)];
    const heal = note(601, 'phase', 'heal');
    expect(isCutShort(plan, courseOf(plan, [...notes, heal]))).toBe(false);
    const stuck = courseOf(plan, [...notes, note(600, NOT_RECOVERED, null), heal]);
    expect([stuck.loadMs, isCutShort(plan, stuck)]).toEqual([10_000, true]);
  });

  it('owes what has not been played, in the time that is left', async () => {
    const rest = restOf(plan, course, true);
    const { sequences, loadMs } = await dryRun(rest);
    expect(sequences).not.toContain('depose');
    expect(sequences).toEqual(expect.arrayContaining(['narrow-quorums', 'second-winner', 'behind']));
    expect(loadMs).toBeLessThan(whole.loadMs);
    expect(rest.life).toEqual({ number: 2, spentMs: 10_000, election: { ms: 500, from: 'leader' } });
  });

  it('keeps the probe while the run has yet to earn its verdict', () => {
    const hasProbe = (isSettled: boolean) => restOf(plan, course, isSettled).rounds?.[0]?.sequence === 'probe';
    expect([hasProbe(false), hasProbe(true)]).toEqual([true, false]);
  });

  it('has no round with a fault that is left out', async () => {
    const { effects } = await dryRun(withDetour(restOf(plan, course, true), { sort: 'fault', name: 'partition' }));
    expect([effects.has('partition'), effects.has('kill')]).toEqual([false, true]);
  });

  it('has other independent faults, without one that is left out', () => {
    const independent = planRun({ schedule: ['independent'], nemesis: ['partition', 'kill'] }, 1, 0);
    const rest = withDetour(restOf(independent, { ...course, rounds: [] }, true), { sort: 'fault', name: 'kill' });
    expect(rest).toMatchObject({ seed: 2, nemeses: ['partition'], timeMs: independent.timeMs - course.loadMs });
  });

  it('begins with the hardest fault if the life is young', async () => {
    const young = youngPlan(plan, restOf(plan, course, true), 0);
    const { sequences } = await dryRun(young ?? plan);
    expect(sequences).toHaveLength(2);
    expect(sequences[0]).toBe('blackout');
  });

  it('leaves time for young lives, unless the system starts slowly', async () => {
    const first = { ...plan, life: { number: 1, young: 3 } };
    expect((await dryRun(first)).loadMs).toBeLessThan(whole.loadMs);
    expect([3000, 30_000].map((startMs) => youngLivesOf(first, startMs).count)).toEqual([1, 0]);
  });
});
