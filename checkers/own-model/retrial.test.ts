import { describe, expect, it } from 'vitest';
import { checkLinearizable, defineModel, type HistoryOperation, type ModelByAnswers } from '../library.js';

type Hints = Pick<ModelByAnswers<string>, 'observes' | 'overwrites' | 'leadsTo'>;

const RIGHT = {
  observes: ({ f }) => f === 'read',
  overwrites: ({ f }) => f === 'put',
  leadsTo: (text, { f, result }) => f !== 'read' || String(result).startsWith(text),
} satisfies Hints;

/** No state allows a put of the text `refused`. */
function check(history: readonly HistoryOperation[], hints: Hints, explain = false) {
  const model = defineModel<string>({
    name: 'text',
    operations: { read: '', put: '', append: '' },
    init: () => '',
    apply(text, { f, argument }) {
      if (f === 'read') return { state: text, result: text };
      if (f === 'append') return { state: text + String(argument), result: null };
      return argument === 'refused' ? undefined : { state: String(argument), result: null };
    },
    ...hints,
  });
  return checkLinearizable(history, model, { explain });
}

/** In each round, a put is followed by concurrent appends, and then by a read that shows them in reverse order. */
function rounds(count: number, clients: number): HistoryOperation[] {
  const letters = Array.from({ length: clients }, (_, n) => String.fromCodePoint(97 + n));
  return Array.from({ length: count }, (_, round) => {
    const start = 100 * round;
    return [
      { f: 'put', value: `${round}:`, result: null, start, end: start + 1 },
      ...letters.map((value, n) => ({ f: 'append', value, result: null, start: start + 2 + n, end: start + 50 + n })),
      { f: 'read', result: `${round}:${letters.toReversed().join('')}`, start: start + 80, end: start + 81 },
    ];
  }).flat();
}

describe('a wrong hint in a long history', () => {
  it.each([false, true])('does not cause a violation near its end (explain: %s)', (explain) => {
    const leadsTo: Hints['leadsTo'] = (text, op) => RIGHT.leadsTo(text, op) && !String(op.result).startsWith('59:');
    const { valid, summary } = check(rounds(60, 5), { ...RIGHT, leadsTo }, explain);
    expect(valid).toBe(true);
    expect(summary).toContain('a hint of the model is wrong');
  });

  it('does not let an impossible operation pass unseen before an overwrite', () => {
    const history = [
      ...rounds(30, 1),
      { f: 'put', value: 'last', result: null, start: 5000, end: 5002 },
      { f: 'put', value: 'refused', result: null, start: 5001, end: 5009 },
      { f: 'read', result: 'last', start: 5010, end: 5011 },
      ...rounds(400, 1).slice(3 * 60),
    ];
    expect(check(history, RIGHT).valid).toBe(false);
  });
});

describe('a violation that is found with right hints', () => {
  const STALE = { f: 'read', result: '', start: 1000, end: 1001 };

  it('is confirmed without them', () => {
    const { valid, summary } = check([...rounds(3, 3), STALE], RIGHT);
    expect(valid).toBe(false);
    expect(summary).not.toContain('hint');
  });

  it('is said to rely on them if it cannot be confirmed', () => {
    const { valid, summary } = check([...rounds(1, 12), STALE], RIGHT);
    expect(valid).toBe(false);
    expect(summary).toContain('relies on the hints');
  });
});
