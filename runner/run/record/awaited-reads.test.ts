import { expect, it } from 'vitest';
import type { Checker } from '../../../src/plugin/checker.js';
import { AwaitedReads } from './awaited-reads.js';
import { EventLog } from './event-log.js';

const log = new EventLog(Infinity);
for (const key of ['a', 'b', 'c', 'probe'])
  for (let i = 0; i < (key === 'probe' ? 2 : 60_000); i++)
    log.add({ index: log.size, time: 0, process: 0, type: i % 2 === 0 ? 'invoke' : 'ok', f: 'read', key, value: null });

/** Asks twice, and returns the keys of each question and of the last answer. Only `b` has caught up. */
function ask(independentKeys: boolean) {
  const questions: string[] = [];
  const awaits: Checker['awaits'] = ({ clientsByKey }) => {
    const keys = [...clientsByKey.keys()].map(String);
    questions.push(keys.join());
    return keys.filter((key) => key !== 'b').map((key) => ({ f: 'read', key, value: null }));
  };
  const awaited = new AwaitedReads([{ awaits, independentKeys } as Checker], log, ['n1'], new Set(['probe']));
  const answers = [awaited.ask(), awaited.ask()].map((pauses) => {
    let step = pauses.next();
    while (step.done !== true) step = pauses.next();
    return step.value.map(({ key }) => key).join();
  });
  return { questions, answers };
}

it('asks about independent keys in batches, each with the probes, and then only about those that lag', () => {
  expect(ask(true)).toEqual({
    questions: ['a,probe', 'b,probe', 'c,probe', 'a,probe', 'c,probe'],
    answers: ['a,c,probe', 'a,c,probe'],
  });
});

it('gives any other checker all keys at once', () => {
  expect(ask(false).questions).toEqual(['a,b,c,probe', 'a,c,probe']);
});
