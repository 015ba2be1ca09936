import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { History, type ObjectPart, type Op } from '../../src/internal.js';
import { linearizable } from '../linearizable/index.js';
import { CONTEXT, script } from '../testing/script.js';
import { objectStore } from './index.js';

function check(part: ObjectPart, ops: readonly Op[]) {
  const keyed = ops.map((op) => ({ ...op, key: `${part}/k1`, node: 'n1' }));
  return objectStore({ parts: [part] }).check(History.from(keyed), CONTEXT);
}

const eventsOf = (text: string): readonly Op[] => script(...text.split('; '));
const SEEN_1 = '0 read null; 0 ok 1';
const WROTE_1 = '0 write 1; 0 ok 1';

describe('the checker of an object store', () => {
  it.each<[ObjectPart, string, string, string]>([
    ['overwrite', `${WROTE_1}; 0 write 2; 0 info; 1 read null; 1 ok null`, 'read after write', 'answered NoSuchKey'],
    ['overwrite', `${WROTE_1}; 0 write 2; 0 ok 2; 1 read null; 1 ok 1`, 'read after write', 'the write of 2'],
    ['overwrite', '0 write 1; 0 fail; 1 read null; 1 ok 1', 'read after write', 'had refused that write'],
    ['overwrite', `${WROTE_1}; 1 read null; 1 ok 7`, 'intact bytes', 'never written there'],
    [
      'overwrite',
      '0 write 1; 1 write 2; 0 ok 1; 1 ok 2; 0 read null; 0 ok 2; 0 read null; 0 ok 1',
      'read after write',
      'an earlier read had shown that 2 replaced it',
    ],
    ['delete', `${WROTE_1}; 0 delete null; 0 ok null; 1 read null; 1 ok 1`, 'read after delete', 'been deleted'],
    [
      'create',
      '0 cas [null,1]; 0 info; 1 cas [null,2]; 1 ok [null,2]; 1 read null; 1 ok 1',
      'create if absent',
      'both created',
    ],
    ['if-match', `${WROTE_1}; 0 write 2; 0 ok 2; 0 cas [1,3]; 0 ok [1,3]`, 'If-Match', 'accepted If-Match for 1'],
    ['list', '0 add 1; 0 ok 1; 0 read null; 0 ok []', 'list after write', 'without 1'],
    ['list', '0 add 1; 0 ok 1; 0 read null; 0 ok [1,1]', 'list after write', 'with 1 twice'],
    ['list', '0 add 1; 0 ok 1; 0 delete 1; 0 ok 1; 0 read null; 0 ok [1]', 'list after write', 'been deleted'],
  ])('in %s, finds that "%s" breaks %s', async (part, text, title, said) => {
    const { anomalies } = await check(part, eventsOf(text));
    expect(anomalies).toMatchObject([{ title, brief: expect.stringContaining(said) as unknown }]);
  });

  it.each<[string, ObjectPart, string]>([
    [
      'both versions while a write is open',
      'overwrite',
      `${WROTE_1}; 1 write 2; 0 read null; 0 ok 2; 0 read null; 0 ok 1`,
    ],
    [
      'a write of unknown outcome that comes and goes',
      'create',
      `1 cas [null,1]; 1 info; ${SEEN_1}; 0 read null; 0 ok null; ${SEEN_1}`,
    ],
    [
      'a winner that overlaps a plain write',
      'if-match',
      `${WROTE_1}; 1 write 3; 0 cas [1,2]; 0 ok [1,2]; 1 ok 3; 0 read null; 0 ok 2`,
    ],
    ['a late delete', 'delete', `1 delete null; 1 info; ${WROTE_1}; 0 read null; 0 ok null`],
    ['a listing that is no snapshot', 'list', '1 read null; 0 add 1; 0 ok 1; 0 add 2; 0 ok 2; 1 ok [2]'],
  ])('allows %s', async (_, part, text) => {
    expect((await check(part, eventsOf(text))).anomalies).toEqual([]);
  });

  it('does not call a promise kept that no call has tested', async () => {
    const { valid, summary } = await check('create', eventsOf('0 cas [null,1]; 0 ok [null,1]; 0 read null; 0 ok 1'));
    expect([valid, summary]).toEqual(['unknown', expect.stringContaining('not tested: create if absent')]);
  });

  it('does not call If-Match after delete kept if nothing was deleted', async () => {
    const refused = (op: Op): Op => (op.type === 'fail' ? { ...op, error: { code: 'cas-mismatch' } } : op);
    const calls = `${WROTE_1}; 0 cas [1,2]; 0 ok [1,2]; 0 read null; 0 ok 2; 0 cas [1,3]; 0 fail`;
    expect((await check('if-match', eventsOf(calls).map(refused))).valid).toBe(true);
    expect((await check('if-deleted', eventsOf(calls).map(refused))).valid).toBe('unknown');
  });

  it('finds nothing in a random history that is linearizable', async () => {
    const step = fc.record({ client: fc.nat(2), kind: fc.nat(3), pick: fc.nat(3), outcome: fc.nat(5) });
    const verdicts = new Set<string>();
    const property = fc.asyncProperty(fc.array(step, { minLength: 8, maxLength: 16 }), async (steps) => {
      const ops = script(...linesOf(steps));
      const isFound = (await check('if-deleted', ops)).anomalies.length > 0;
      const asRegister = ops.map((op) => (op.f === 'delete' ? { ...op, f: 'write' } : op));
      const { valid } = await linearizable({ model: 'cas-register', init: null }).check(
        History.from(asRegister),
        CONTEXT,
      );
      verdicts.add(`${isFound} ${valid}`);
      expect(isFound && valid === true).toBe(false);
    });
    await fc.assert(property, { numRuns: 400 });
    expect([...verdicts]).toEqual(expect.arrayContaining(['true false', 'false true']));
  });
});

/** Each step begins or ends a call of a client. Reads and conditions name one of the latest values. */
function linesOf(steps: readonly { client: number; kind: number; pick: number; outcome: number }[]): string[] {
  const processes = [0, 1, 2];
  const open = new Map<number, string>();
  const values: number[] = [];
  return steps.map(({ client, kind, pick, outcome }, i) => {
    const process = processes[client]!;
    const recent = values.at(-1 - pick);
    const argument = open.get(client);
    if (argument === undefined) {
      const replace = recent === undefined ? `write ${i}` : `cas [${recent},${i}]`;
      const call = ['read null', 'delete null', `write ${i}`, replace][kind]!;
      if (kind >= 2) values.push(i);
      open.set(client, kind === 0 ? '' : call.split(' ')[1]!);
      return `${process} ${call}`;
    }
    open.delete(client);
    if (outcome === 0) processes[client] = process + 3;
    return `${process} ${['info', 'fail'][outcome] ?? `ok ${argument || (recent ?? null)}`}`;
  });
}
