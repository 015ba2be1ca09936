import { expect, it } from 'vitest';
import { isNamed, nameOf } from './finding-names.js';

const NODES = ['n1', 'n2', 'east', 'west'];
const crash = (quote: string) => ({ kind: 'crash', quote });
const name = (quote: string): string => nameOf(crash(quote), NODES);

it.each([
  ['[17] panic: index -1 of 8', '[4711] panic: index 120 of 95'],
  ['open /var/tmp/faultline-run-k8OsCr/nodes/n1/data/7.log', 'open /tmp/faultline-run-dzcoPD/nodes/n2/data/9.log'],
  ['fault at 0xc000ab', 'fault at 0xffff'],
  ['east lost 10.0.0.2:4001', 'west lost 10.0.0.13:4002'],
  ['member 8e9e05c52164694d is gone', 'member a1b2c3d4e5f60718 is gone'],
  ['no 123e4567-e89b-12d3-a456-426614174000', 'no fedcbaab-abcd-4bcd-8bcd-00aabbccddee'],
  ["thread 'main' (7) panicked at /a/db/log.rs:6:9: gap", "thread 'pool' panicked at src/log.rs:6:9: gap"],
  [`1 ${'long '.repeat(50)}li…`, `1000000 ${'long '.repeat(49)}l…`],
])('gives "%s" and "%s" one name, which names both', (one, other) => {
  expect(name(one)).toBe(name(other));
  expect(isNamed(crash(other), name(one), NODES)).toBe(true);
});

it.each([
  ['log.c:12: Assertion failed', 'log.c:120: Assertion failed'],
  ["thread 'main' panicked at log.rs:6:9: gap", "thread 'main' panicked at log.rs:61:9: gap"],
  ['panic: bad index 7', 'panic: bad term 7'],
])('tells "%s" from "%s"', (one, other) => {
  expect(name(one)).not.toBe(name(other));
  expect(isNamed(crash(other), name(one), NODES)).toBe(false);
});

it('knows a panic by the longer name that earlier versions gave it', () => {
  const finding = crash("thread 'main' (7) panicked at /b/db-1.2/log.rs:6:9: gap");
  expect(isNamed(finding, "thread 'main' (#) panicked at /a/db-#/log.rs:6:#: gap")).toBe(true);
});

it('does not look for a kind in a log line', () => {
  expect(isNamed(crash('panic: the apply loop is stuck'), 'stuck')).toBe(false);
});

it('names a log line by whole words, with any numbers but those of source lines', () => {
  const finding = crash('log.c:120: append(a, b): Assertion `idx > 7` failed');
  const matching = ['append(a, b)', 'log.c:120', 'IDX > 9', '120: append', 'Assertion `id…', 'crash'];
  const others = ['log.c:12', 'pend', 'append(a, c)', '0xff', 'a…', 'a.*d'];
  expect([...matching, ...others].filter((part) => isNamed(finding, part))).toEqual(matching);
});
