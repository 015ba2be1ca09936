import { expect, it } from 'vitest';
import type { Support } from '../../src/control/host-report.js';
import { systems } from '../../runner/registry/built-ins.js';
import { lookUp } from '../../runner/shared/suggest.js';
import { doctorText } from './doctor-text.js';

const paxos = lookUp('system', 'paxos', systems);
const RULES: Support = { ok: true, by: 'nftables' };
const NO_RULES: Support = { ok: false, why: 'no nftables' };
const QUEUES: Support = { ok: true, by: 'nfqueue', hitsMessages: true };
const NETEM: Support = { ok: true, by: 'netem', hitsMessages: { why: 'no queue', remedy: 'Load one.' } };

function textOf(links: Support, delay: Support, verbose: boolean): string {
  const capabilities = new Map([
    ['links', links],
    ['link-delay', delay],
  ] as const);
  return doctorText([{ provider: 'x', facts: [], capabilities }], paxos, 200, verbose);
}

it.each([
  ['abandon, jam and request (--schedule windows)', RULES, QUEUES],
  ['abandon and jam, but not request', RULES, NETEM],
  ['abandon, but not jam or request', NO_RULES, NETEM],
])('names the faults inside an operation: %s', (words, links, delay) => {
  expect(textOf(links, delay, false)).toContain(`faults inside an operation: ${words}\n`);
});

it('says why single messages cannot be hit, with and without --verbose', () => {
  expect(textOf(RULES, NETEM, false)).toContain('cannot cut or hold single messages: no queue\n  fix: Load one.');
  expect(textOf(RULES, NETEM, true)).toMatch(/no +cut or hold single messages +no queue \(Load one\.\)/);
});

it('does not offer jams on links that can be delayed but not cut', () => {
  expect(textOf(NO_RULES, NETEM, true)).toMatch(/no +fault jam +cannot cut directed links/);
});
