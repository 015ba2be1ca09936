import { expect, it } from 'vitest';
import { keepSpares, Spare } from './spares.js';

function watched() {
  const ended: string[] = [];
  return { ended, spare: new Spare<string>(async (helper) => ended.push(await Promise.resolve(helper))) };
}

it('starts no helper outside a command', () => {
  const { spare } = watched();
  expect(spare.keep('key', () => expect.unreachable())).toBe(false);
  expect(spare.take('key')).toBeUndefined();
});

it('holds one helper, and hands it over once', async () => {
  const { spare, ended } = watched();
  const command = keepSpares();
  expect([spare.keep('key', () => 'first'), spare.keep('key', () => 'second')]).toEqual([true, false]);
  expect([spare.take('key'), spare.take('key')]).toEqual(['first', undefined]);
  await command[Symbol.asyncDispose]();
  expect(ended).toEqual([]);
});

it('ends a helper that was started differently', async () => {
  const { spare, ended } = watched();
  await using _command = keepSpares();
  spare.keep('key', () => 'first');
  expect(spare.take('another')).toBeUndefined();
  await expect.poll(() => ended).toEqual(['first']);
});

it('has ended its helper when the last command has ended', async () => {
  const { spare, ended } = watched();
  const [one, other] = [keepSpares(), keepSpares()];
  spare.keep('key', () => 'first');
  await one[Symbol.asyncDispose]();
  expect(ended).toEqual([]);
  await other[Symbol.asyncDispose]();
  expect(ended).toEqual(['first']);
});
