import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { transferNemesis } from './transfer/index.js';
import { AtWork, TestRun } from './testing/run.js';

const ORDER = ['n2', 'n3', 'n1'];

let test: TestRun;
let transfer: AtWork;
let leader: string | undefined;
/** The transfer requests so far, as [leader, successor]. */
let asked: (readonly [string, string | undefined])[];

beforeEach(async () => {
  test = await TestRun.start(3);
  leader = 'n2';
  asked = [];
  test.primaries = async () => (leader === undefined ? [] : [leader]);
  Object.assign(test.run.system, {
    transfer: async (from: string, to: { readonly name: string } | undefined) => {
      asked.push([from, to?.name]);
      leader = to?.name ?? 'n1';
      return 'done';
    },
  });
  transfer = new AtWork(transferNemesis, test.run);
});

afterEach(async () => {
  await test[Symbol.asyncDispose]();
});

describe('transfer', () => {
  it('lets the leader choose its successor, and observes the change', async () => {
    expect(await transfer.start({ kind: 'any', order: ORDER })).toEqual({
      kind: 'any',
      targets: ['n2'],
      leader: 'n2',
      answer: 'done',
    });
    expect(asked).toEqual([['n2', undefined]]);
    expect(await transfer.stop()).toMatchObject({
      effect: { observed: true, evidence: 'done; n1 leads, and n2 led before' },
      healed: { observed: true },
    });
  });

  it('names the first other node of the plan for to-one', async () => {
    expect(await transfer.start({ kind: 'to-one', order: ORDER })).toMatchObject({
      targets: ['n2', 'n3'],
      leader: 'n2',
    });
    expect(asked).toEqual([['n2', 'n3']]);
  });

  it('waits for a leader if there is none', async () => {
    const primaries = [[], [], ['n3']];
    test.primaries = async () => primaries.shift() ?? [leader ?? 'n3'];
    expect(await transfer.start({ kind: 'any', order: ORDER })).toMatchObject({
      targets: ['n3'],
      leader: 'n3',
      answer: 'done',
    });
    expect(await transfer.stop()).toMatchObject({ effect: { observed: true } });
  });

  it('finds the leader even if another node times out', async () => {
    test.primaries = (signal) =>
      new Promise((resolve) => signal.addEventListener('abort', () => setTimeout(() => resolve(['n3']))));
    expect(await transfer.start({ kind: 'any', order: ORDER })).toMatchObject({ targets: ['n3'], leader: 'n3' });
  });

  it('has no effect if it was refused, even if the leader changes', async () => {
    Object.assign(test.run.system, { transfer: () => Promise.reject(new Error('not now')) });
    await transfer.start({ kind: 'any', order: ORDER });
    leader = 'n3';
    expect((await transfer.stop()).effect).toEqual({
      observed: false,
      evidence: 'not now; n3 leads, and n2 led before',
    });
  });

  it.each([
    ['n3', true],
    ['n1', false],
  ])('to n3, after which %s leads, has an effect: %s', async (successor, observed) => {
    await transfer.start({ kind: 'to-one', order: ORDER });
    leader = successor;
    expect(await transfer.stop()).toMatchObject({ effect: { observed } });
  });

  it('has no effect if the leader stays the same or there was none', async () => {
    Object.assign(test.run.system, { transfer: () => Promise.reject(new Error('not now')) });
    expect(await transfer.start({ kind: 'any', order: ORDER })).toMatchObject({ answer: 'not now' });
    expect(await transfer.stop()).toMatchObject({
      effect: { observed: false, evidence: 'not now; n2 leads, and n2 led before' },
    });
    leader = undefined;
    expect(await transfer.start({ kind: 'any', order: ORDER })).toMatchObject({ leader: null });
    leader = 'n3';
    expect(await transfer.stop()).toMatchObject({
      effect: { observed: false, evidence: 'there was no leader for 3 s; n3 leads, and no node led before' },
    });
  });
});
