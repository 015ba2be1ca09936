import { expect, it } from 'vitest';
import { z } from 'zod';
import { refuseOptions } from './refuse-options.js';

const SQL = { options: z.strictObject({ isolation: z.string() }), workloadsIfNamed: ['bank', 'multi-register'] };
const option = { isolation: 'serializable' };

it.each([
  [{ option }, SQL, '-o isolation has no effect without --workload'],
  [{ option, workload: ['all'] }, SQL, '-o isolation has no effect on all'],
  [{ option: { isolaton: 1 }, workload: ['bank'] }, SQL, 'db takes only isolation. Did you mean'],
  [{ option, workload: ['bank'] }, {}, 'db takes no options'],
])('refuses %j', (options, system, message) => {
  expect(() => refuseOptions(options, system, 'db')).toThrow(message);
});

it.each([{}, { option: {} }, { option, workload: ['register', 'bank'] }, { option, workload: ['rw-register'] }])(
  'accepts %j',
  (options) => {
    expect(() => refuseOptions(options, SQL, 'db')).not.toThrow();
  },
);
