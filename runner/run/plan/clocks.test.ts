import { describe, expect, it } from 'vitest';
import { projectClocks } from '../../../clusters/docker/examine.js';
import { clockSupportOn } from '../../../clusters/shared/clocks/faketime.js';
import { capabilitiesOf } from '../../../clusters/ssh/examine.js';
import { hostFactsSchema } from '../../../clusters/ssh/host/keeper-requests.js';
import type { HostReport } from '../../../src/control/host-report.js';
import type { System } from '../../../src/plugin/system.js';
import { subjectOf } from '../../../tests/support/implied-target.js';
import { systems } from '../../registry/built-ins.js';
import { FaultTable } from './fault-table.js';
import { leftOutText } from './left-out.js';
import { chooseNemeses } from './nemeses.js';

const ok = { ok: true, by: 'a tool' } as const;

/** What SSH hosts with these processors report together. */
function hostsOn(...architectures: string[]): HostReport {
  const reports = architectures.map((architecture, i) => ({
    name: `h${i + 1}`,
    facts: hostFactsSchema.parse({
      ...{ system: 'Linux', memoryBytes: 1, processors: 1, firstPort: null, takenPorts: [], networkId: null },
      ...{ nft: ok, duplicate: ok, rawSockets: ok, tracer: ok, packets: { by: 'netem' } },
      clock: clockSupportOn(architecture, ok),
    }),
  }));
  return { provider: 'ssh', facts: [], capabilities: capabilitiesOf(reports) };
}

const { readsClock: _, ...silent } = systems['redis'] as System;
const systemOf = (name: string): System => systems[name] ?? silent;
const tableOf = (system: System, host: HostReport) =>
  new FaultTable(subjectOf(system), { cluster: 'ssh', nodes: 3 }, host);
const hasClock = (words: string[] | undefined, name: string, host: HostReport): boolean =>
  chooseNemeses(words, tableOf(systemOf(name), host)).nemeses.includes('clock');

describe('clock faults', () => {
  it.each([
    ['etcd', ['x64', 'amd64'], true],
    ['an adapter', ['x64'], true],
    ['paxos', ['arm64'], true],
    ['postgres', ['arm64'], true],
    ['etcd', ['arm64'], false],
    ['nats', ['x64', 'arm64'], false],
    ['an adapter', ['arm64'], false],
  ])('are a default for %s on %s: %s', (name, architectures, expected) => {
    expect(hasClock(undefined, name, hostsOn(...architectures))).toBe(expected);
  });

  it('are refused with the reason if they cannot reach the program', () => {
    expect(() => hasClock(['clock/bump'], 'etcd', hostsOn('x64', 'arm64'))).toThrow(
      /h2: on arm64, the clock of a Go or static program cannot be changed, and etcd is one/,
    );
  });

  it('are said to be missing from a compose project on arm64, even without --verbose', () => {
    const clock = projectClocks({ architecture: 'arm64', hasCgroups: true });
    const host = {
      provider: 'compose',
      facts: [],
      capabilities: new Map(hostsOn('x64').capabilities).set('clock', clock),
    };
    expect(leftOutText(tableOf(silent, host), host, false)).toMatch(/This run has no clock faults: .* runs on arm64/);
  });

  it('run if named where the adapter does not say, and the note tells how to get them', () => {
    expect(hasClock(['clock'], 'an adapter', hostsOn('arm64'))).toBe(true);
    const host = hostsOn('arm64');
    expect(leftOutText(tableOf(silent, host), host, true)).toMatch(/clock \(h1: on arm64.*readsClock: 'libc'\)/);
  });
});

describe('without libfaketime, clock faults', () => {
  const clock = { ok: false, why: 'libfaketime is not installed' } as const;
  const remote = { ...hostsOn('x64'), capabilities: new Map(hostsOn('x64').capabilities).set('clock', clock) };
  const local = { ...remote, offersClockFile: true };

  it.each(['paxos', 'synod'])('are a default for %s where the cluster offers a clock file', (name) => {
    expect(hasClock(undefined, name, local)).toBe(true);
    expect(hasClock(undefined, name, remote)).toBe(false);
  });

  it.each(['redis', 'etcd', 'an adapter'])('are unavailable for %s', (name) => {
    expect(hasClock(undefined, name, local)).toBe(false);
    expect(() => hasClock(['clock'], name, local)).toThrow(clock.why);
  });
});
