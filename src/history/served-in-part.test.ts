import { describe, expect, it } from 'vitest';
import type { Op, Operation } from './op.js';
import { partWords, servedInPart } from './served-in-part.js';

/** Builds operations from lines of the form `name node outcome`. */
function operations(...lines: readonly string[]): readonly Operation[] {
  return lines.map((line, index) => {
    const [f = '', node = '', type = 'ok'] = line.split(' ');
    const invoke: Op = { index: 2 * index, time: index, process: index, type: 'invoke', f, value: null, node };
    return { invoke, completion: { ...invoke, index: 2 * index + 1, type: type as Op['type'] } };
  });
}

describe('an operation that only some nodes serve', () => {
  it('is detected if the other nodes serve other operations', () => {
    const found = servedInPart(
      operations('write n1', 'read n1', 'write n2 fail', 'read n2', 'write n3 info', 'read n3', 'write n2 fail'),
    );
    expect(found).toEqual([{ f: 'write', at: ['n1'], never: ['n2', 'n3'] }]);
    expect(found.map(partWords)[0]).toMatch(/^write succeeded at n1 and never at n2, n3, where other operations did\./);
  });

  it.each([
    ['succeeded once everywhere', ['write n1', 'write n2 fail', 'read n2', 'write n2']],
    ['succeeded nowhere', ['write n1 fail', 'write n2 fail', 'read n1', 'read n2']],
    ['failed at a node that does nothing at all', ['write n1', 'write n2 fail', 'read n2 fail']],
    ['was not tried elsewhere', ['write n1', 'read n2']],
  ])('is not one that %s', (_, lines) => {
    expect(servedInPart(operations(...lines))).toEqual([]);
  });
});
