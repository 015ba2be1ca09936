import { expect, it } from 'vitest';
import { numbered, streamed } from './concat.js';
import * as gen from './index.js';

const READS = Array.from({ length: 250 }, (_, value) => ({ f: 'read', value }));

const played = (generator: gen.Generator) => gen.simulate(gen.clients(generator), { threads: 2, seed: 1 }).ops;

it('a stream plays as a list does, but only once', () => {
  const stream = streamed(READS);
  expect(played(stream)).toEqual(played(gen.fromArray(READS)));
  expect(() => played(stream)).toThrow('no longer kept');
});

it('numbered sources play as a list does', () => {
  const sources = READS.map((read) => gen.concat(read));
  expect(played(numbered((index) => sources[index]))).toEqual(played(gen.fromArray(sources)));
});
