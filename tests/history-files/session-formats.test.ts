import { describe, expect, it } from 'vitest';
import { run, scratchFolder } from '../support/command.js';

const { file } = scratchFolder();
const check = (text: string, ...flags: string[]) =>
  run(['check', file('history.txt', text.replaceAll(';', '\n')), '--model', 'multi-register', ...flags]);

/** The reader is listed before the writer, which would be a violation if the order were real time. */
const READ_FIRST = 'r(1,5,0,0);w(1,5,1,1);r(2,0,1,1)';
const SKEW = 'r(1,0,0,0);w(2,1,0,0);r(2,0,1,1);w(1,1,1,1);r(1,1,2,2)';

describe('formats without real time', () => {
  it.each([
    [READ_FIRST, [], 0, /VALID +No violation of strong session serializability/],
    [READ_FIRST, ['--init', '0'], 0, /✓ VALID/],
    [`w(1,0,0,9);w(2,0,0,9);${READ_FIRST}`, [], 0, /✓ VALID/],
    ['\uFEFF\r; r( 1, 5, 0, 0 )\r;\r;w(1,5,1,1) ', [], 0, /✓ VALID/],
    [SKEW, [], 1, /INVALID +Write skew/],
    [SKEW, ['--promise', 'snapshot-isolation'], 0, /✓ VALID/],
    ['w(1,5,0,0);r(1,5,1,1);r(1,0,0,2)', [], 1, /✗ INVALID/],
    ['w(1,5,0,0);w(1,6,1,1);w(2,5,0,0);r(1,5,2,2);r(2,0,2,2)', [], 1, /INVALID +Fractured read/],
    ['w(1,5,0,-1);r(1,5,1,1)', [], 1, /INVALID +Aborted read/],
    ['w(1,9007199254740993,0,0);r(1,9007199254740992,1,1)', [], 1, /✗ INVALID/],
    ['r 1 0;=====;w 1 0', [], 0, /✓ VALID/],
    ['r 1 0;-----;w 1 0', [], 1, /✗ INVALID/],
    ['r 1 0;=====;w 1 1', [], 1, /✗ INVALID/],
    ['w 0 0;=====;r 0 0;w 0 1;=====;r 0 0;w 0 2', [], 1, /INVALID +Lost update/],
  ])('judges %j %j', async (text, flags, code, answer) => {
    expect(await check(text, ...flags)).toMatchObject({ code, out: expect.stringMatching(answer) as string });
  });

  it.each([
    [READ_FIRST, ['--promise', 'strict-serializable'], /does not record when transactions ran/],
    [READ_FIRST, ['--model', 'register'], /but not when they ran[^]*--model multi-register/],
    ['w(1,5,0,0);w(1,5,0)', [], /history.txt:2: expected r\(…\) or w\(…\), found "w\(1,5,0\)"/],
    ['w(1,5,0,0);w(1,0,0,1)', [], /history.txt:2: w\(1,0,0,1\) writes 0/],
    ['w 1 5;-=-', [], /history.txt:2: expected a step/],
    ['w 1 5;=====;w 1 5;=====;r 1 5', [], /5/],
  ])('refuses %j %j', async (text, flags, message) => {
    expect(await check(text, ...flags)).toMatchObject({ code: 254, err: expect.stringMatching(message) as string });
  });

  it('are not converted', async () => {
    expect(await run(['convert', '-'], 'w(1,5,0,0)')).toMatchObject({ code: 254, out: '' });
  });
});
