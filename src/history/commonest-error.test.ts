import { describe, expect, it } from 'vitest';
import { commonestError } from './commonest-error.js';
import type { Op, OpError } from './op.js';

const ended = (error?: OpError): Op => ({
  index: 0,
  time: 0,
  process: 0,
  type: 'info',
  f: 'write',
  value: 1,
  ...(error === undefined ? {} : { error }),
});

describe('the most common error', () => {
  it('is grouped by code, even if the messages differ', () => {
    const refused = [1, 2].map((value) => ended({ code: '22p02', message: `invalid input: "v${value}"` }));
    expect(commonestError([ended({ code: 'timeout' }), ...refused, ended(), undefined])).toEqual({
      text: 'invalid input: "v1"',
      count: 2,
    });
  });

  it('is grouped by message if the code is generic, and shown by code if it has no message', () => {
    const thrown = ['a', 'b', 'b'].map((message) => ended({ code: 'exception', message }));
    expect(commonestError(thrown)).toEqual({ text: 'b', count: 2 });
    expect(commonestError([ended({ code: 'lost' })])).toEqual({ text: 'lost', count: 1 });
    expect(commonestError([ended()])).toBeUndefined();
  });
});
