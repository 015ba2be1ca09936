import { expect, it } from 'vitest';
import type { Hello } from '../connections.js';
import { statusFrom } from './status.js';

const ELECTED = { setName: 'east', electionId: '7fffffff000000000000001a' };

it.each<[Partial<Hello>, object]>([
  [
    { ...ELECTED, ismaster: true },
    { role: 'primary', leader: 'n3', term: '26' },
  ],
  // A winner has its ID before it accepts writes.
  [{ ...ELECTED, secondary: true }, { role: 'secondary' }],
  [{ setName: 'east', arbiterOnly: true }, { role: 'arbiter' }],
  [{ setName: 'east' }, { role: 'recovering' }],
])('a member that says %j reports its group', (hello, view) => {
  expect(statusFrom('n3', hello as Hello, undefined)).toEqual({ groups: { east: view } });
  expect(statusFrom('n3', hello as Hello, 0)).toEqual({ groups: { east: { ...view, gauges: { keys: 0 } } } });
});

it('a router has no role, although it says that it is a master', () => {
  expect(statusFrom('n3', { ismaster: true, msg: 'isdbgrid' } as Hello, undefined)).toEqual({});
});
