import { expect, it } from 'vitest';
import type { Node } from '../../src/internal.js';
import { ClaimedPrimary } from './claimed-primary.js';

const [N1, N2] = [{ name: 'n1' } as Node, { name: 'n2' } as Node];

function ledByN1(): ClaimedPrimary {
  const primary = new ClaimedPrimary();
  primary.hear({ node: N1, term: 2, timeNs: 10 });
  return primary;
}

it('names no primary from the time that a client misses it until it answers again', () => {
  const primary = ledByN1();
  primary.miss([N1, N2], 20);
  expect(primary.names()).toEqual([]);
  primary.hear({ node: N1, term: 2, timeNs: 30 });
  expect(primary.names()).toEqual(['n1']);
});

it.each([
  ['asked another node', [N2], 20],
  ['began to ask before the primary last answered', [N1, N2], 5],
])('keeps the primary if the client that found none %s', (_, asked, sinceNs) => {
  const primary = ledByN1();
  primary.miss(asked, sinceNs);
  expect(primary.names()).toEqual(['n1']);
});

it('does not take a deposed primary for the successor of a missing one', () => {
  const primary = ledByN1();
  primary.miss([N1], 20);
  primary.hear({ node: N2, term: 1, timeNs: 30 });
  expect(primary.names()).toEqual([]);
});
