import { describe, expect, it } from 'vitest';
import { realClock } from '../../../../src/time/clock.js';
import { Leadership } from './leadership.js';

/** A step is `restart n1`, or a poll such as `n1*8 n2:8`, in which n1 leads term 8, n2 follows, and n3 is silent. */
function leadersAfter(...steps: readonly string[]): string {
  const leaders: string[] = [];
  const leadership = new Leadership(realClock(), { leader: ({ node, term }) => leaders.push(`${node}*${term}`) });
  const answer = (word: string) => {
    const node = word.slice(0, 2);
    return [node, { term: word.slice(3), ...(word[2] === '*' && { leader: node }) }] as const;
  };
  for (const step of steps) {
    if (step.startsWith('restart')) leadership.beforeRestart(step.slice(-2))?.();
    else leadership.observe(new Map(step.split(' ').map(answer)));
  }
  return leaders.join(' ');
}

describe('the leader of a lower term', () => {
  it.each([
    ['after all nodes forgot their terms', ['n1*8 n2:8', 'n1:2 n2*2', 'n1*3 n2:3'], 'n1*8 n2*2 n1*3'],
    ['if it is the same node', ['n1*8', 'n1*2', 'n1*2'], 'n1*8 n1*2'],
    [
      'after its restart, once the old one stays silent',
      ['n1*8', 'restart n2', 'n2:1', 'n2:1', 'n2:1', 'n2*2', 'n2*2'],
      'n1*8 n2*2',
    ],
  ])('is noted %s', (_, steps, leaders) => {
    expect(leadersAfter(...steps)).toBe(leaders);
  });

  it.each([
    ['it was only deposed', ['n1*8 n2*7', 'n1:9 n2*7']],
    ['the known leader is still in office', ['n1*8 n2:8', 'restart n2', 'n1*8 n2*1', 'n2*1', 'n1*8 n2*1']],
  ])('is passed over if %s', (_, steps) => {
    expect(leadersAfter(...steps)).toBe('n1*8');
  });
});
