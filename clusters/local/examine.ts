import { cpus, totalmem } from 'node:os';
import type { Capability, HostReport, Support } from '../../src/index.js';
import { clockSupport } from '../shared/clocks/node-clock.js';
import { tracerSupport } from '../shared/disks/tracer.js';

const NO_PACKETS: Support = {
  ok: false,
  why: 'links are TCP relays, which forward byte streams rather than packets',
  remedy: 'Use --cluster docker.',
};

/** Reports the local cluster's capabilities on this machine. */
export async function examineLocal(): Promise<HostReport> {
  return {
    provider: 'local',
    facts: [
      {
        what: 'platform',
        ok: process.platform !== 'win32',
        detail: `${process.platform} ${process.arch}, Node ${process.versions.node}`,
        ...(process.platform === 'win32' ? { remedy: 'Run in WSL.' } : {}),
      },
      { what: 'processors', ok: true, detail: `${cpus().length}, ${Math.round(totalmem() / 2 ** 30)} GiB of memory` },
    ],
    capabilities: capabilitiesOf(clockSupport(), tracerSupport()),
  };
}

/** The capabilities of local nodes, given the support for setting clocks and tracing programs. */
export function capabilitiesOf(clock: Support, tracer: Support): ReadonlyMap<Capability, Support> {
  return new Map<Capability, Support>([
    ['links', { ok: true, by: 'TCP relays in the controller' }],
    ['link-delay', { ok: true, by: 'TCP relays in the controller' }],
    ['link-bandwidth', { ok: true, by: 'TCP relays in the controller' }],
    ['link-loss', NO_PACKETS],
    ['link-duplicate', NO_PACKETS],
    ['link-reorder', NO_PACKETS],
    ['kill', { ok: true, by: 'SIGKILL to all processes' }],
    ['terminate', { ok: true, by: 'SIGTERM to the process group' }],
    ['pause', { ok: true, by: 'SIGSTOP to all processes' }],
    ['out-of-memory', { ok: false, why: 'a process has no memory limit of its own', remedy: 'Use --cluster docker.' }],
    ['clock', clock],
    ['disk-damage', { ok: true, by: 'the files of the data folder' }],
    ['slow-disk', tracer],
    ['full-disk', { ok: false, why: 'nodes share the disk of this machine', remedy: 'Use --cluster docker.' }],
  ]);
}
