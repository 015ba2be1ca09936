import { z } from 'zod';
import type { Endpoint } from '../../../src/internal.js';
import { addressOf, NODE_FLAGS } from '../../shared/flags.js';
import { SYNOD_BUGS } from '../core/index.js';

export const FLAGS = {
  ...NODE_FLAGS,
  cluster: { type: 'string', default: 'synod' },
  'retry-ms': { type: 'string', default: '50' },
  'request-timeout-ms': { type: 'string', default: '900' },
} as const;

export const USAGE = `usage: synod-server --id N --client HOST:PORT --peer HOST:PORT --peers ID=HOST:PORT,... --data DIR
       synod-server init --id N [--cluster NAME] --data DIR     initialize a new node's folder (run once)
  --retry-ms N (50)  --request-timeout-ms N (900)  --bug NAME  --durable-copy DIR  --exit-with-stdin
`;

const whole = z
  .string()
  .regex(/^[1-9]\d*$/, 'expected a positive integer')
  .transform(Number);
const address = z.string().transform((text, context): Endpoint => {
  const parsed = addressOf(text, new Map());
  if (parsed === undefined) context.addIssue('not HOST:PORT');
  return parsed ?? { host: '', port: 0 };
});
const peers = z.string().transform((text, context): ReadonlyMap<number, Endpoint> => {
  const pairs = text
    .split(',')
    .filter((part) => part !== '')
    .map((part) => {
      const [, id, at = ''] = /^([1-9]\d*)=(.+)$/.exec(part) ?? [];
      return [Number(id), addressOf(at, new Map())] as const;
    });
  if (pairs.some(([id, at]) => Number.isNaN(id) || at === undefined)) context.addIssue('not ID=HOST:PORT,...');
  return new Map(pairs.flatMap(([id, at]) => (at === undefined ? [] : [[id, at] as const])));
});

/** The flags of `init`. */
export const initSchema = z.object({ id: whole, cluster: z.string().min(1), data: z.string().min(1) });

/** The flags of a node that serves. */
export const serveSchema = initSchema.extend({
  client: address,
  peer: address,
  peers,
  'durable-copy': z.string().min(1).optional(),
  'retry-ms': whole,
  'request-timeout-ms': whole,
  bug: z.array(z.enum(SYNOD_BUGS.map(({ name }) => name))),
  'exit-with-stdin': z.boolean(),
});
export type SynodServerOptions = z.infer<typeof serveSchema>;
