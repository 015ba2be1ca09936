import { describe, expect, it } from 'vitest';
import type { Tier } from '../../src/control/tiers.js';
import { NodeNames, PLAIN_NAMES } from './node-names.js';

const tier = (name: string, ...nodes: string[]): Tier => ({ name, nodes, hasClients: false, keepsData: true });
const TIERS = [tier('volume', 'n1', 'n2', 'n3'), tier('filer', 'n4'), tier('gateway', 'n5', 'n6')];
const labeled = (...labels: string[]) => labels.map((label, i) => ({ name: `n${i + 1}`, label }));
const NODES = labeled('volume1', 'volume2', 'volume3', 'filer', 's3a', 's3b');
const project = new NodeNames({ nodes: NODES, tiers: TIERS });
const adapter = new NodeNames({ nodes: NODES.map(({ name }) => ({ name })), tiers: TIERS });

describe('a sentence', () => {
  it.each([
    ['n2 returned 2 for k0.', 'volume2 returned 2 for k0.'],
    [
      "n1's log (#4, process 1 at n5): n2>n3, n3 -> n4",
      "volume1's log (#4, process 1 at s3a): volume2>volume3, volume3 -> filer",
    ],
    ['n1 (term 7) led after n2 (volume) was killed.', 'volume1 (term 7) led after volume2 was killed.'],
    ['gateway (n5, n6) was paused', 'gateway (2 nodes) was paused'],
    ['1 × partition/between:n5+n6/n2', '1 × partition/between:gateway/volume2'],
    [
      'n1 returned "n2" and n3 returned ["n1","a n2 b"].',
      'volume1 returned "n2" and volume3 returned ["n1","a n2 b"].',
    ],
    [
      'n1 logged "a="x" lost n2 b="n3 and n4"", and n2 too.',
      'volume1 logged "a="x" lost n2 b="n3 and n4"", and volume2 too.',
    ],
    ['n1 logged "{"msg":"lost n2 now"}". So did n3.', 'volume1 logged "{"msg":"lost n2 now"}". So did volume3.'],
    ['n1 returned "" and "a \\" n2 b", unlike n2.', 'volume1 returned "" and "a \\" n2 b", unlike volume2.'],
    ['n1 exited:\n    peer n2 is gone\nSo did n3.', 'volume1 exited:\n    peer n2 is gone\nSo did volume3.'],
  ])('gets the labels: %s', (stored, shown) => {
    expect(project.text(stored)).toBe(shown);
    expect(project.text(shown)).toBe(shown);
  });

  it.each([
    'Read nodes/n1/log and n1/server.log, or n1.log.',
    'Use --nemesis partition/between:n1+n2/n3 or kill/one:n2, --node n1 or `ssh n1`.',
    'Run faultline enter n2',
    'It failed with "no route to n2 or…',
    'db-n1, n1-data, n1:5432, n1.example.com, peer=n1, N1, n01, n10 and n7',
    'The nodes are: n1 = volume1, n2 = volume2.',
  ])('keeps what the user must find or copy: %s', (text) => {
    expect(project.text(text)).toBe(text);
  });

  it('keeps a name that is also a key', () => {
    const names = new NodeNames({ nodes: NODES, namesInData: ['n1'] });
    expect(names.text('n2 returned 7 for n1, and so did n1.')).toBe('volume2 returned 7 for n1, and so did n1.');
    expect(names.of('n1')).toBe('volume1');
  });

  it('takes a label literally', () => {
    expect(new NodeNames({ nodes: labeled('$&', 'a-n1') }).text('n1 and n2')).toBe('$& and a-n1');
  });

  it('stays as it is without labels and tiers', () => {
    const text = 'partition split:n1+n2/n3 cut n1 off';
    expect([PLAIN_NAMES.text(text), PLAIN_NAMES.list(['n3', 'n1'])]).toEqual([text, 'n3, n1']);
  });
});

describe('services that are called like nodes', () => {
  it('are marked if their order differs, and never swapped back', () => {
    const names = new NodeNames({ nodes: labeled('n2', 'n1', 'db') });
    const shown = names.text('n1 was killed, and n2 and n3 were not.');
    expect(shown).toBe('service n2 was killed, and service n1 and db were not.');
    expect(names.text(shown)).toBe(shown);
  });

  it('need no mark in the same order', () => {
    expect(new NodeNames({ nodes: labeled('n1', 'n2') }).text('n2 follows n1')).toBe('n2 follows n1');
  });
});

it.each([
  ['n2', 'volume2', 'n2 (volume)'],
  ['n4', 'filer', 'n4 (filer)'],
  ['n6 n5', 'gateway (2 nodes)', 'gateway (n5, n6)'],
  ['n5 n3 n6 n1', 'volume1, volume3, gateway (2 nodes)', 'n1, n3 (volume), gateway (n5, n6)'],
])('lists %s by tier', (nodes, ofProject, ofAdapter) => {
  expect([project, adapter].map((names) => names.list(nodes.split(' ')))).toEqual([ofProject, ofAdapter]);
});

it('names rows and logs', () => {
  expect([project.title('n5'), adapter.title('n5'), PLAIN_NAMES.title('n5')]).toEqual(['s3a', 'n5 (gateway)', 'n5']);
  expect(['n5', 'n5 n1.log', 'runner'].map((log) => project.source(log))).toEqual(['s3a', 's3a n1.log', 'runner']);
});
