import { describe, expect, it } from 'vitest';
import { EXIT } from '../../src/errors.js';
import { run } from '../support/command.js';

/**
 * `a.write:3 a.read>3`: the key, the name, after a colon the argument, and after > the result. A leading ! fails it.
 */
function historyOf(calls: string): string {
  const events = calls.split(' ').flatMap((call) => {
    const [, fails, key, f, argument = 'null', result = argument] =
      /^(!)?(?:(\w+)\.)?([\w-]+)(?::([^>]+))?(?:>(.+))?$/.exec(call)!;
    return [
      { process: 0, type: 'invoke', f, key, value: JSON.parse(argument) as unknown },
      { process: 0, type: fails ? 'fail' : 'ok', f, key, value: JSON.parse(result) as unknown },
    ];
  });
  const fault = { process: 'nemesis', type: 'info', f: 'start', value: null };
  return [fault, fault, ...events].map((event, i) => JSON.stringify({ ...event, time: i * 1e6 })).join('\n');
}

const check = (options: string, calls: string) =>
  run(['check', '-', '--model', ...options.split(' ')], historyOf(calls));

const appendAndRead = (list: string) => `txn:[["append","x",2],["r","x",null]]>[["append","x",2],["r","x",${list}]]`;
const select = (rows: string) => `rangeTxn:[["select",[2,2],null]]>[["select",[2,2],${rows}]]`;
const sendAndPoll = (offset: number, records: string) =>
  `assign:[1] send:[["send",1,5]]>[["send",1,[${offset},5]]] poll:[["poll"]]>[["poll",{"1":${records}}]]`;

describe('data from before a history', () => {
  it.each([
    ['register', 'a.read>5 b.read>7 c.read a.write:1 a.read>1'],
    ['cas-register --promise sequential', 'a.cas:[5,6] b.read>7 a.read>6'],
    ['register', 'a.read>3 b.read>4 a.write:1 a.write:3 a.read>3 b.write:4 b.read>4'],
    ['register', 'read>3 write:1 write:3 read>3'],
    ['register', 'read>3 read>3 write:3 read>3'],
    ['kv', 'append:"a" append:"b" get>"abab"'],
    ['counter', 'add:1 add:1 add:1 read>6'],
    ['set', 'add:1 read>[1,2,3] add:2 add:3'],
    ['set', 'add:1>false add:2>false add:3>true'],
    ['append-list', 'append:1 append:2 read>[1,2,1,2]'],
    ['fifo-queue', 'enqueue:1 enqueue:2 dequeue>1 dequeue>2 dequeue>1 dequeue>2'],
    ['log --promise exactly-once', 'p.send:5>2 p.send:6>3 p.poll:0>[[0,5],[1,6],[2,5],[3,6]]'],
    ['kv', 'a.get>"x" b.get>"z" a.append:"y" a.get>"xy"'],
    ['counter', 'a.read>50 b.add:1 b.read>91 a.add:1 a.read>51'],
    ['set', 'add:1 read>[1,8,9]'],
    ['set', 'add:1 read>[1,9] read>[1,9]'],
    ['set', 'a.add:1 a.read>[1,9] b.add:2 b.read>[2,8]'],
    ['set --promise eventual', 'a.add:1 a.read>[1,9] b.add:2 b.read>[2,8]'],
    ['append-list', 'a.append:1 a.read>[8,9,1] b.append:2 b.read>[2]'],
    ['unordered-queue', 'enqueue:1 dequeue>9 dequeue>1 dequeue>8'],
    ['fifo-queue', 'a.enqueue:1 a.dequeue>9 a.dequeue>1 b.dequeue>8'],
    ['stack', 'a.pop>9 a.pop>8 b.push:1 b.pop>1 b.pop>7'],
    ['priority-queue', 'a.insert:5 a.extract-min>2 b.extract-min>3'],
    ['queue', 'enqueue:1 drain>[8,9,1]'],
    ['queue', 'dequeue>9 enqueue:1 drain>[1]'],
    ['mutex', 'a.release a.acquire b.acquire b.release'],
    ['owner-mutex', 'a.release:1 b.release:2 a.acquire:3'],
    ['multi-register', 'txn:[["r",1,null],["r",2,null]]>[["r",1,5],["r",2,null]] txn:[["w",1,2]]'],
    ['list-append', appendAndRead('[1,2]')],
    ['list-append --promise snapshot-isolation', appendAndRead('[1,2]')],
    ['log', sendAndPoll(2, '[[0,8],[1,9],[2,5]]')],
    ['predicates', `${select('[[9,2]]')} rangeTxn:[["insert",1,2]] ${select('[[1,2],[9,2]]')}`],
    ['predicates', `!rangeTxn:[["insert",1,2]] ${select('[[1,2],[2,2]]')} !rangeTxn:[["insert",2,2]]`],
    ['predicates', select('{"9":2}')],
    ['log', 'p.send:5>1 p.poll:0>[[0,8],[1,5]]'],
  ])('gets a question with %s on %s, until the start is stated', async (options, calls) => {
    const { code, out } = await check(options, calls);
    expect(code, out).toBe(EXIT.unknown);
    expect(out.replace(/\s+/g, ' ')).toContain('add --init null');
    expect((await check(`${options} --init null`, calls)).code).toBe(EXIT.invalid);
  });

  it.each([
    ['a stale read', 'register', 'a.read>5 b.read>7 a.write:1 a.read>5'],
    ['a value that disappears', 'register', 'a.read>5 b.read>7 b.read a.write:1 a.read>1'],
    ["another key's value", 'register', 'a.write:1 a.read>1 b.read>1'],
    ['a read from the future', 'register', 'read>3 write:3 write:4'],
    ['a failed write', 'register', '!a.write:1 a.read>1 a.read>1 !b.write:2 b.read>2'],
    ['an aborted read', 'predicates', `!rangeTxn:[["insert",1,2]] ${select('[[1,2]]')}`],
    ['a repeated element', 'append-list', 'append:1 read>[1,1] read>[1,1]'],
    ['repeats in pairs', 'append-list', 'append:1 append:2 read>[1,1,2,2]'],
    ['repeats in pairs', 'fifo-queue', 'enqueue:1 enqueue:2 dequeue>1 dequeue>1 dequeue>2 dequeue>2'],
    ['repeats', 'unordered-queue', 'enqueue:1 enqueue:2 dequeue>1 dequeue>2 dequeue>1 dequeue>2'],
    ['a repeated piece', 'kv', 'append:"a" append:"b" get>"abb"'],
    ['a repeated addition', 'counter', 'add:1 add:2 add:3 read>9'],
    ['a repeated record', 'log --promise exactly-once', 'p.send:5>1 p.poll:0>[[0,5],[1,5]]'],
    ['a lone element after a write', 'queue', 'enqueue:1 dequeue>9 drain>[1]'],
    ['a lost element', 'set', 'add:1 add:2 read>[1,8,9]'],
    ['elements that appear later', 'set', 'read>[] add:1 read>[1,8,9]'],
    ['elements behind a new one', 'append-list', 'append:1 read>[1,8,9]'],
    ['elements behind a new one', 'fifo-queue', 'enqueue:1 dequeue>1 dequeue>8 dequeue>9'],
    ['an element behind a new one', 'list-append', appendAndRead('[2,1]')],
    ['a row that appears later', 'predicates', `${select('[]')} ${select('[[9,2]]')}`],
    ['a record behind a new one', 'log', sendAndPoll(0, '[[0,5],[1,9]]')],
  ])('is no excuse for %s with %s', async (_, options, calls) => {
    expect((await check(options, calls)).code).toBe(EXIT.invalid);
  });
});
