import { expect, it } from 'vitest';
import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { NodeNames } from '../../store/node-names.js';
import { html } from './escape.js';
import { hitsTable } from './hits.js';
import { proofFigure } from './proof.js';
import { tracksOf } from './tracks.js';

const NODES = [
  { name: 'n1', label: 'api' },
  { name: 'n2', label: 'db' },
];
const HITS = [
  { timeNs: 25, from: 'n2', to: 'n1', isReply: true, label: '<COMMIT>' },
  { timeNs: 45, from: 'n1', to: 'n2', isReply: false, label: 'BEGIN' },
];
const FAULT = { process: 'nemesis/request', value: { kind: 'cut', hits: HITS } };
const WRITE = { process: 0, f: 'write', key: 'a', value: 1, node: 'n1' };
const OPS = [
  { ...FAULT, type: 'invoke', f: 'start' },
  { ...FAULT, type: 'info', f: 'start' },
  { ...WRITE, type: 'invoke' },
  { ...WRITE, type: 'ok' },
  { ...FAULT, type: 'invoke', f: 'stop' },
  { ...FAULT, type: 'info', f: 'stop' },
].map((event, index) => ({ index, time: 10 * index, ...event }) as Op);

const history = new AnalyzedHistory(History.from(OPS), undefined, new NodeNames({ nodes: NODES }));
const { spans, clients } = history;
const operations = [...clients];
const circumstances = { spans, nodes: ['n1', 'n2'] };
const anomaly = { kind: 'lost', message: 'lost', ops: [2, 3] };

it.each([
  ['picture', proofFigure({ anomaly, operations, culprit: undefined, lost: undefined }, circumstances)],
  ['table', hitsTable(anomaly, operations, circumstances)],
])("shows in a finding's %s only the messages that were hit while its operations were open", (_, part) => {
  const { text } = html`${part}`;
  expect(text).toContain('reply from db to api (&#60;COMMIT&#62;)');
  expect(text).not.toContain('BEGIN');
});

it('shows all hits in the timeline', () => {
  const track = tracksOf(history, circumstances.nodes).find(({ group }) => group === 'hit');
  expect(track?.spans.map(([, , label]) => label)).toEqual([
    'cut: reply from db to api (<COMMIT>)',
    'cut: request from api to db (BEGIN)',
  ]);
});
