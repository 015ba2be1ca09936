import { expect, it } from 'vitest';
import type { Support, System } from '../../../src/internal.js';
import { planRun, targetOf, withStoredLinks } from '../../../tests/support/implied-target.js';
import { chooseLinks, refuseUnmetNeeds } from './links.js';

const ALLOWED: Support = { ok: true, by: 'namespaces' };
const FORBIDDEN: Support = { ok: false, why: 'they are forbidden', remedy: 'Allow them.' };
const systemWith = (fields: Partial<System>) => ({ name: 'db', ...fields }) as System;

function choose(options: Parameters<typeof chooseLinks>[0], fields: Partial<System>, support: Support) {
  const namespaces = { support: () => support, enclose: () => expect.unreachable() };
  return chooseLinks(options, systemWith(fields), { ...targetOf({}).provider, namespaces });
}

it.each<[...Parameters<typeof choose>, string, string?]>([
  [{}, { links: 'packets' }, ALLOWED, 'packets'],
  [{}, { needs: ['addresses'] }, ALLOWED, 'packets'],
  [{}, { portNumbers: { client: 80 } }, ALLOWED, 'packets'],
  [{}, { privateFolders: ['/tmp'] }, ALLOWED, 'packets'],
  [{ links: 'packets' }, {}, ALLOWED, 'packets'],
  [{ links: 'relays' }, { links: 'packets' }, ALLOWED, 'relays'],
  [{}, {}, ALLOWED, 'relays', "the adapter does not set links: 'packets'"],
  [{}, { links: 'packets' }, FORBIDDEN, 'relays', 'they are forbidden'],
  [{ basePort: 7000 }, { links: 'packets' }, ALLOWED, 'relays', '--base-port puts all nodes on 127.0.0.1'],
])('with %j, the system %j and %j, chooses %s', (options, fields, support, links, linksNote = undefined) => {
  expect(choose(options, fields, support)).toEqual({ links, linksNote });
});

it.each<[...Parameters<typeof choose>, string]>([
  [{ links: 'packets' }, {}, FORBIDDEN, '--links packets: they are forbidden'],
  [{ links: 'packets', basePort: 7000 }, {}, ALLOWED, '--base-port'],
  [{}, { needs: ['addresses'] }, FORBIDDEN, 'db needs an address for each node, but they are forbidden'],
  [{ links: 'relays' }, { portNumbers: { client: 80 } }, ALLOWED, 'on relays all nodes share 127.0.0.1'],
])('refuses %j for the system %j and %j', (options, fields, support, message) => {
  expect(() => choose(options, fields, support)).toThrow(message);
});

it('refuses a cluster that does not report what the system needs', () => {
  const host = { provider: 'cloud', facts: [], capabilities: new Map() };
  expect(() => refuseUnmetNeeds(systemWith({ needs: ['addresses'] }), host)).toThrow('the cloud cluster does not');
});

it('leaves the option out of the plan of another cluster', () => {
  expect(planRun({ cluster: 'docker', links: 'relays' }, 1, 0)).toEqual(planRun({ cluster: 'docker' }, 1, 0));
});

it('repeats a stored local run without the field on relays', () => {
  const { links, ...old } = planRun({ links: 'relays' }, 1, 0);
  expect([links, withStoredLinks(old).links]).toEqual(['relays', 'relays']);
});
