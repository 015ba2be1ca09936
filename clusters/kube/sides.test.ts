import { expect, it } from 'vitest';
import { cutOffNodes } from './sides.js';

/** `a>bc` cuts the links from a to b and to c. */
function cutOff(nodes: string, cuts: string, turn = 0): string {
  const links = cuts.split(' ').flatMap((cut) => {
    const [senders = '', receivers = ''] = cut.split('>');
    return [...senders].flatMap((from) => [...receivers].map((to) => ({ from, to })));
  });
  return cutOffNodes([...nodes], links, turn).join('');
}

it.each([
  ['no cut', 'abc', '', ''],
  ['one node', 'abc', 'a>bc bc>a', 'a'],
  ['a node that only hears nothing', 'abc', 'bc>a', 'a'],
  ['a minority', 'abcde', 'ab>cde cde>ab', 'ab'],
  ['a single link, after which each node still reaches a majority', 'abc', 'a>b b>a', ''],
  ['three sides, of which one is the largest', 'abcd', 'ab>cd c>d', 'cd'],
])('the API server stays with the majority: %s', (_, nodes, cuts, expected) => {
  expect(cutOff(nodes, cuts)).toBe(expected);
});

it('equal sides take turns with the API server', () => {
  expect([0, 1].map((turn) => cutOff('ab', 'a>b b>a', turn))).toEqual(['b', 'a']);
});
