import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { CAPABILITIES, type Capability } from '../../../src/control/capability.js';
import type { HostReport, Support } from '../../../src/control/host-report.js';
import type { Nemesis } from '../../../src/plugin/nemesis.js';
import type { System } from '../../../src/plugin/system.js';
import { leftOutNote, partsOf, planRun, useCode } from '../../../tests/support/implied-target.js';
import type { TargetOptions } from '../../../targets/resolve.js';
import { clusters, nemeses, systems } from '../../registry/built-ins.js';
import { keepsPower } from './power.js';
import { adapter } from './testing/adapter.js';
import { WINDOWS } from './window-sequences.js';
import { dryRun } from '../record/testing/dry-run.js';

const REASON = 'it syncs once a second; set sync=always';
const YES: Support = { ok: true, by: 'a test' };
const NO_FUSE: Support = { ok: false, why: 'there is no /dev/fuse', remedy: 'Add the device.' };

function hostWith(power: Support | undefined, provider = 'docker'): HostReport {
  const others = (Object.keys(CAPABILITIES) as Capability[]).filter((name) => name !== 'power-loss');
  const capabilities = new Map(others.map((name): [Capability, Support] => [name, YES]));
  return { provider, facts: [], capabilities: power ? capabilities.set('power-loss', power) : capabilities };
}

function unscheduled(): TargetOptions {
  const { schedule: _schedule, ...options } = adapter();
  return options;
}

const planOf = (options: TargetOptions, power: Support | undefined = YES, seed = 1) =>
  planRun(options, seed, 0, hostWith(power, options.cluster));

describe('survivesPower', () => {
  const byOption = ({ fsync }: { fsync: boolean }) => fsync || `${REASON}.`;

  it.each([
    [undefined, {}, undefined],
    [true, {}, true],
    [REASON, {}, REASON],
    [byOption, {}, true],
    [byOption, { fsync: false }, REASON],
  ])('of %s with %o is stored as %s, and only true adds power to a default run', (survivesPower, option, stored) => {
    const options = { ...adapter({ survivesPower }), option };
    const plan = planOf(options);
    expect([plan.survivesPower, plan.nemeses.includes('power')]).toEqual([stored, stored === true]);
    expect(planOf({ ...options, nemesis: ['power'] }).nemeses).toEqual(['power']);
  });

  it.each([
    [false, /survivesPower is invalid: expected true, a reason or a function, but got false/],
    ['true', /but got "true"/],
    [() => undefined, /survivesPower returned undefined/],
    [async () => true, /survivesPower returned a promise/],
    [() => JSON.parse('{') as unknown, /system "mydb": survivesPower: .*JSON/],
  ])('cannot be %s', (survivesPower, message) => {
    expect(() => planOf(adapter({ survivesPower }))).toThrow(message);
  });

  it('is needed to name power, but not kill, for a system that is not durable', () => {
    expect(() => planOf({ ...adapter({ durable: false }), nemesis: ['power'] })).toThrow(/loses its data/);
    const options = adapter({ durable: false, survivesPower: REASON });
    expect(planOf({ ...options, nemesis: ['power'] }).nemeses).toEqual(['power']);
    expect(() => planOf({ ...options, nemesis: ['kill'] })).toThrow(/loses its data/);
  });

  it('is not needed by a system with its own powerLoss, which gets no layer', () => {
    const plan = planOf(adapter({ capabilities: ['power-loss'], powerLoss: () => 'nothing' }));
    expect([plan.nemeses.includes('power'), partsOf(plan).skipsLayer]).toEqual([true, true]);
    expect(partsOf(planOf({ cluster: 'sim' })).skipsLayer).toBe(false);
  });

  it('is the reason that --verbose gives for leaving power out', () => {
    const note = (survivesPower: unknown) =>
      leftOutNote({ ...adapter({ survivesPower }), verbose: true }, hostWith(YES));
    expect(note(REASON)).toContain(`power (it runs only if --nemesis names it: ${REASON})`);
    expect(note(undefined)).toContain('mydb does not set survivesPower');
    const options = { ...adapter(), verbose: true };
    expect(leftOutNote(options, hostWith(NO_FUSE))).toContain('power (there is no /dev/fuse, and it runs only if');
    expect(note(true) ?? '').not.toContain('power');
  });
});

describe('a client file', () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-power-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  const load = async (name: string, line: string): Promise<string> => {
    const path = join(folder, `${name}.mjs`);
    writeFileSync(path, `export const read = (db, key) => 1, write = (db, key, value) => 1;\n${line}`);
    await useCode({ client: path });
    return path;
  };

  it('alone vouches for its writes', async () => {
    const options = adapter({ survivesPower: true });
    expect(planOf({ ...options, client: await load('silent', '') }).nemeses).not.toContain('power');
    const client = await load('sure', 'export const survivesPower = true;');
    expect(planOf({ ...options, client }).nemeses).toContain('power');
  });

  it.each([
    ['false', 'export const survivesPower = false;', /survivesPower cannot be false/],
    ['misspelled', 'export const survivePower = true;', /Did you mean survivesPower\?/],
  ])('is refused if survivesPower is %s', async (name, line, message) => {
    await expect(load(name, line)).rejects.toThrow(message);
  });
});

describe('the links of an adapter that does not ask for packets', () => {
  it.each([
    [{ nemesis: ['power'] }, 'packets'],
    [{ nemesis: ['kill', 'power/all'] }, 'packets'],
    [{ nemesis: ['kill'] }, 'relays'],
    [{}, 'relays'],
    [{ nemesis: ['power'], links: 'relays' as const }, 'relays'],
  ])('with %o are %s', (options, links) => {
    const namespaces = clusters['local']?.namespaces ?? expect.unreachable();
    const support = vi.spyOn(namespaces, 'support').mockReturnValue(YES);
    onTestFinished(() => support.mockRestore());
    expect(planRun({ ...adapter({ survivesPower: true }), cluster: 'local', ...options }, 1, 0).links).toBe(links);
  });
});

describe('the advice after a valid run', () => {
  it.each([
    [REASON, ['pause'], YES, /use --nemesis power\. They are a known risk: it syncs once a second; set sync=always\.$/],
    [undefined, ['kill'], YES, /^Unsynced writes survive a kill.* --nemesis power/],
    [true, ['all'], NO_FUSE, /--nemesis power\. .* there is no \/dev\/fuse\. Add the device\.$/],
    [undefined, ['pause'], YES, /^$/],
    [REASON, ['kill', 'power'], YES, /^$/],
    [REASON, ['kill'], { ok: false as const, why: 'it never works here' }, /^$/],
  ])('for %s under %s', (survivesPower, nemesis, power, advice) => {
    expect(planOf({ ...adapter({ survivesPower }), nemesis }, power).advice?.valid ?? '').toMatch(advice);
  });

  it.each([
    [{}, YES, "They need --links packets, or links = 'packets' in the client file or adapter."],
    [{ links: 'relays' as const }, YES, 'They need --links packets.'],
    [{}, { ok: false as const, why: 'namespaces are off' }, 'They need packets, but namespaces are off.'],
  ])('names what relays keep from a system that survives power failures, with %o', (options, packets, remedy) => {
    const namespaces = clusters['local']?.namespaces ?? expect.unreachable();
    const support = vi.spyOn(namespaces, 'support').mockReturnValue(packets);
    onTestFinished(() => support.mockRestore());
    const { advice } = planOf({ ...adapter({ survivesPower: true }), cluster: 'local', ...options }, NO_FUSE);
    expect(advice?.valid).toMatch(/^Power failures and disk errors at single file operations were not tested/);
    expect(advice?.valid).toContain(remedy);
  });
});

describe('the kinds that need the layer', () => {
  it.each([
    [{ cluster: 'sim' }, 'the sim cluster'],
    [{ cluster: 'docker' }, 'paxos'],
  ])('are refused with %o, and never drawn', (options, who) => {
    for (const kind of ['mid-update', 'unsynced-rename', 'sector-tail'])
      expect(() => planOf({ ...options, nemesis: [`power/${kind}`] })).toThrow(
        `${who} simulates power failures itself`,
      );
    for (let seed = 0; seed < 50; seed++)
      expect(JSON.stringify(planOf(options, YES, seed))).not.toMatch(/mid-update|unsynced-rename|zero-tail/);
  });

  it('do not include zeros, which need only to know the logs', () => {
    const nemesis = ['power/zero-tail'];
    for (const cluster of ['sim', 'docker'])
      expect(planOf({ cluster, nemesis }).paces?.['power']?.kinds).toEqual(['zero-tail']);
    const withPowerLoss = adapter({ powerLoss: () => 'lost nothing' });
    expect(() => planOf({ ...withPowerLoss, nemesis })).toThrow('does not say which of its files are logs');
  });

  it('share the rounds with cuts of all nodes if only power is named', async () => {
    const { rounds } = await dryRun(
      planOf({ ...adapter(), nemesis: ['power'], schedule: ['portfolio'], crashPoints: 'off' }),
    );
    const faults = rounds.slice(0, 12).map(({ steps }) => steps[0]?.fault);
    expect(faults.slice(0, 2)).toEqual(['power/all', 'power/mid-update']);
    expect(faults.filter((fault) => fault === 'power/mid-update').length).toBeGreaterThanOrEqual(3);
  });

  it.each(['mixed', 'quorums', 'leaders', 'restarts'])('come early and often in the rounds of %s', async (schedule) => {
    const { rounds } = await dryRun(
      planOf({ ...adapter({ survivesPower: true }), schedule: [schedule], crashPoints: 'off' }),
    );
    const firsts = rounds.filter(({ sequence }) => !(sequence in WINDOWS)).map(({ steps }) => steps[0]?.fault);
    expect(firsts.slice(0, 6)).toEqual(expect.arrayContaining(['power/all', 'power/mid-update']));
    expect(firsts.slice(0, 12).filter((fault) => fault === 'power/mid-update')).toHaveLength(3);
    expect(JSON.stringify(rounds)).not.toMatch(/unsynced-rename|zero-tail|sector-tail/);
  });

  it.each([
    ['one', 15],
    ['mid-update', 0],
    ['unsynced-rename', 15],
    ['zero-tail', 0],
    ['sector-tail', 0],
  ])('fill the power cycles of a single node if only %s is named', (kind, afterAcknowledgments) => {
    const { rounds = [] } = planOf({ ...unscheduled(), nodes: 1, nemesis: [`power/${kind}`] });
    const cuts = rounds.filter(({ sequence }) => sequence === 'power-cycle').flatMap(({ steps }) => steps);
    expect(cuts.map(({ fault }) => fault)).toEqual(Array.from({ length: 30 }, () => `power/${kind}`));
    expect(cuts.filter(({ load }) => load === 'only-reads')).toHaveLength(afterAcknowledgments);
  });

  it.each<TargetOptions>([
    { nodes: 3 },
    { nodes: 1, faultLength: 200 },
    { nodes: 1, nemesis: ['power/zero-tail', 'kill'] },
    { nodes: 1, nemesis: ['power/zero-tail', 'power/one'] },
  ])('stay independent with %j', (options) => {
    expect(planOf({ ...unscheduled(), nemesis: ['power/zero-tail'], ...options }).rounds).toBeUndefined();
  });

  it('include one that must be named, also beside the usual ones', () => {
    const { paces } = planOf({ ...adapter(), nodes: 1, nemesis: ['power', 'power/unsynced-rename'] });
    expect(paces?.['power']?.kinds).toEqual(['one', 'mid-update', 'unsynced-rename']);
  });
});

it("mounts the layer for a single kind of a plug-in's nemesis only if that kind is named", () => {
  const table = nemeses as Record<string, Nemesis>;
  table['storm'] = { ...(nemeses['kill'] as Nemesis), name: 'storm', kindNeeds: { all: ['power-loss'] } };
  onTestFinished(() => void delete table['storm']);
  const skips = (nemesis: string) => partsOf(planOf({ ...adapter(), nemesis: [nemesis] })).skipsLayer;
  expect(['all', 'storm/all', 'power'].map(skips)).toEqual([true, false, false]);
});

describe('the trial of the layer', () => {
  it.each([
    ['etcd', undefined, false],
    ['etcd', ['all'], false],
    ['etcd', ['kill', 'power/mid-update'], false],
    ['etcd', ['kill', 'partition/leader'], true],
    ['etcd', ['none'], true],
    ['paxos', ['power'], true],
  ])('for %s with the nemeses %j is skipped: %s', (name, words, isSkipped) => {
    expect(keepsPower(words, systems[name] as System)).toBe(isSkipped);
  });
});
