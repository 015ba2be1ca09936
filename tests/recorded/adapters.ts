/** The systems that stand for a user's adapters. */
import { defineSystem, type System } from '../../src/internal.js';
import { synodSystem } from '../../systems/synod/index.js';

const mydb = defineSystem({
  name: 'mydb',
  workloads: ['register'],
  ports: ['client', 'peer'],
  options: { fsync: true },
  start: () => ['mydb'],
  client: { connect: () => ({}), operations: { read: () => null, write: () => undefined, cas: () => undefined } },
});

/** A simulation needs real programs, so this one borrows them. */
const mysim: System = { ...synodSystem, name: 'mysim' };

export const ADAPTERS: readonly System[] = [mydb, mysim];
