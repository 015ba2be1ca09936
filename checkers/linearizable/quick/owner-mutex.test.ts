import { describe, expect, it } from 'vitest';
import { operationsOf } from '../../testing/arbitrary.js';
import { script } from '../../testing/script.js';
import { checkOperations } from '../check.js';

const LIMITS = { timeLimitMs: 20_000, memoryLimitBytes: 2 ** 29 };

/** Returns the findings for a history of the lock k1 whose events are one second apart. */
function anomaliesOf(
  ...lines: readonly string[]
): readonly { readonly kind: string; readonly message: string; readonly ops: readonly number[] }[] {
  const ops = script(...lines).map((op) => ({
    ...op,
    key: 'k1',
    time: op.index * 1e9,
    ...(op.type === 'fail' ? { error: { code: 'not-held' } } : {}),
  }));
  return checkOperations(operationsOf(ops), 'owner-mutex', LIMITS).anomalies.map(({ kind, message, ops }) => ({
    kind,
    message,
    ops,
  }));
}

describe('a lock that is held twice is described in lock terms', () => {
  it('with the holder and the time for which it definitely held the lock', () => {
    expect(anomaliesOf('2 acquire 7', '2 ok 7', '6 acquire 8', '6 ok 8', '2 release 7', '2 ok 7')).toEqual([
      {
        kind: 'double-grant',
        message:
          'Two clients held k1 at once: process 2 acquired it as 7 at #1 (1.000 s) and did not begin to release it ' +
          'before #4 (4.000 s); process 6 acquired it as 8 at #3 (3.000 s).',
        ops: [0, 1, 2, 3],
      },
    ]);
  });

  it('when both asked at the same time, and when one hold lies within the other', () => {
    const [first] = anomaliesOf('2 acquire 7', '6 acquire 8', '6 ok 8', '2 ok 7');
    expect(first?.message).toMatch(
      new RegExp(
        '^Two clients held k1 at once: process 6 acquired it as 8 ' +
          'at #2 .* and never released it; process 2 acquired it as 7 at #3',
      ),
    );
    const [second] = anomaliesOf('2 acquire 7', '2 ok 7', '6 acquire 8', '6 info 8', '14 release 8', '14 ok 8');
    expect(second?.message).toMatch(
      new RegExp(
        '^Two clients held k1 at once: process 2 acquired it as ' +
          '7 .* and never released it; process 14 released it as 8 at #5',
      ),
    );
  });

  it('when it was the same client that had lost it', () => {
    expect(
      anomaliesOf('2 acquire 7', '2 ok 7', '2 release 7', '2 fail 7', '2 acquire 9', '2 ok 9')[0]?.message,
    ).toMatch(
      new RegExp(
        '^k1 was granted twice with no release in between: process 2 acquired it as 7 .* never ' +
          String.raw`released it: its release was refused at #3 \(3.000 s\); process 2 acquired it as 9 at #5`,
      ),
    );
  });
});

it('other violations get the generic message', () => {
  expect(anomaliesOf('2 release 7', '2 ok 7')).toMatchObject([{ kind: 'not-linearizable' }]);
});

it.each<[string, readonly string[]]>([
  ['a release whose outcome is unknown', ['2 acquire 7', '2 ok 7', '2 release 7', '2 info 7', '6 acquire 8', '6 ok 8']],
  ['a release that is open', ['2 acquire 7', '2 ok 7', '2 release 7', '6 acquire 8', '6 ok 8', '2 ok 7']],
  [
    'an owner that comes again',
    [
      '2 acquire 7',
      '2 ok 7',
      '2 release 7',
      '2 ok 7',
      '2 acquire 7',
      '2 ok 7',
      '2 release 7',
      '2 ok 7',
      '6 acquire 8',
      '6 ok 8',
    ],
  ],
])('there is no false alarm after %s', (_, lines) => {
  expect(anomaliesOf(...lines)).toEqual([]);
});
