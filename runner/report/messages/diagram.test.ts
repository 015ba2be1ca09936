import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { TraceEvent } from '../../../src/history/trace.js';
import { isWellFormed } from '../testing/well-formed.js';
import { drawScene } from './diagram.js';
import { sceneOf } from './scene.js';
import { staleRead } from './testing/stale-read.js';
import { storyIn, type RecordedInput } from './testing/recorded.js';

const HOSTILE = `</script></style><img src=x onerror=alert(1)><!-- "'\`\u202e`;
const NODES = ['n1', 'n2', 'n3'];

const time = fc.integer({ min: 0, max: 2_000_000_000 });
const lane = fc.constantFrom(...NODES, 'elsewhere');
const event: fc.Arbitrary<TraceEvent> = fc.oneof(
  fc
    .record({
      from: lane,
      to: lane,
      sentNs: time,
      tookNs: fc.nat(50_000_000),
      lost: fc.constantFrom(undefined, 'cut', 'lost', 'down'),
      sort: fc.string(),
      detail: fc.string(),
    })
    .map(({ tookNs, lost, ...message }) => ({
      kind: 'message' as const,
      ...message,
      ...(lost === undefined ? { arrivedNs: message.sentNs + tookNs } : { lost }),
    })),
  fc.record({ kind: fc.constant('note' as const), node: lane, atNs: time, text: fc.string() }),
  fc.record({
    kind: fc.constant('state' as const),
    node: lane,
    atNs: time,
    aspect: fc.constant('role' as const),
    value: fc.constantFrom('leader', 'candidate', 'follower'),
  }),
  fc.record({
    kind: fc.constant('state' as const),
    node: lane,
    atNs: time,
    aspect: fc.constant('process' as const),
    value: fc.constantFrom('running', 'paused', 'stopped'),
  }),
);
const trace = fc.array(event, { maxLength: 80 });

function withoutFindings(events: readonly TraceEvent[]): RecordedInput {
  return { trace: events, ops: [], anomalies: [], nodes: NODES };
}

function messageDiagram(input: RecordedInput): string {
  return drawScene(sceneOf(storyIn(input, input.anomalies[0]), 1240), '').text;
}

describe('the layout of any trace', () => {
  it('keeps events in order within and across lanes', () => {
    fc.assert(
      fc.property(trace, (events) => {
        const { time: layout } = sceneOf(storyIn(withoutFindings(events), undefined), 1240);
        const ys = layout.timesNs.map((ns) => layout.y(ns));
        ys.slice(1).forEach((y, i) => expect(y).toBeGreaterThan(ys[i] ?? Infinity));
      }),
    );
  });

  it('draws every arrow from its sending to its arrival, never upward', () => {
    fc.assert(
      fc.property(trace, (events) => {
        const { arrows, lanes, time: layout } = sceneOf(storyIn(withoutFindings(events), undefined), 1240);
        const xOf = (id: string): number | undefined => lanes.find((one) => one.id === id)?.x;
        for (const { x1, y1, x2, y2, fate, message } of arrows) {
          expect([x1, y1]).toEqual([xOf(message.from), layout.y(message.sentNs)]);
          if (fate === 'arrived') expect([x2, y2]).toEqual([xOf(message.to), layout.y(message.arrivedNs ?? NaN)]);
          else expect(x2).not.toBe(xOf(message.to));
          expect(y2).toBeGreaterThanOrEqual(y1);
        }
      }),
    );
  });

  it('produces well-formed SVG', () => {
    fc.assert(
      fc.property(trace, (events) => isWellFormed(messageDiagram(withoutFindings(events)))),
      { numRuns: 40 },
    );
  });
});

describe('drawScene', () => {
  const input = staleRead({ seed: 1 });
  const svg = messageDiagram(input);

  it('emphasizes the operations of the finding and shows their event numbers', () => {
    const boxes = [...svg.matchAll(/<g class="operation ok at-fault.*?<\/g>/gs)].map(([box]) => box);
    expect(boxes.map((box) => /#\d+/.exec(box)?.[0])).toEqual(['#4', '#6']);
    expect(boxes[0]).toContain('write x 7');
    expect(boxes[1]).toContain('ok → 3');
  });

  it('emphasizes possible carriers: for the stale read, only its request and reply', () => {
    const { arrows } = sceneOf(storyIn(input, input.anomalies[0]), 1240);
    const carrying = arrows
      .filter(({ carries }) => carries)
      .map(({ between, message }) => `${message.sort} ${between}`);
    expect(carrying.filter((one) => one.includes('process 1'))).toEqual([
      'request process 1 → n1',
      'reply n1 → process 1',
    ]);
    expect(carrying).toContain('request process 2 → n3');
    expect(carrying.join()).not.toMatch(/prepare|decide|n3 → n1/);
  });

  it('crosses out lost messages and says why', () => {
    expect(svg.match(/class="cross"/g)).toHaveLength(3);
    expect(svg).toMatch(/class="label loss"[^>]*>cut</);
    expect(messageDiagram(staleRead({ seed: 1, more: true }))).toMatch(/class="label loss"[^>]*>down</);
    expect(
      messageDiagram(withoutFindings([{ kind: 'message', from: 'n1', to: 'n2', sentNs: 5, sort: 'accept' }])),
    ).toContain('never arrived');
  });

  it('distinguishes process states and roles by shape, and names the cut links', () => {
    const more = messageDiagram(staleRead({ seed: 1, more: true }));
    for (const kind of ['life leader', 'life candidate', 'life paused', 'life stopped', 'cut-off', 'partly-cut'])
      expect(more).toContain(`class="${kind}"`);
    expect(more).toContain('n1 | n2 n3 n4 n5');
  });

  it('escapes untrusted text, and shows it in full only in tooltips', () => {
    const hostile = messageDiagram(staleRead({ seed: 1, hostile: HOSTILE, more: true }));
    expect(isWellFormed(hostile)).toBe(true);
    expect(hostile).toContain('onerror');
    expect(hostile).not.toMatch(/<img|<!--|<\/script|\u202e/);
    const long = messageDiagram(staleRead({ seed: 1, hostile: 'very long '.repeat(200) }));
    const texts = [...long.replaceAll(/<title>.*?<\/title>/gs, '').matchAll(/<text[^>]*>(.*?)<\/text>/gs)].map(
      ([, text = '']) => text.replaceAll(/<[^>]*>/g, ''),
    );
    expect(Math.max(...texts.map((text) => text.length))).toBeLessThan(150);
  });

  it('draws an empty trace', () => {
    const empty = messageDiagram({ trace: [], ops: [], anomalies: [], nodes: [] });
    expect(isWellFormed(empty)).toBe(true);
    expect(isWellFormed(messageDiagram({ ...input, trace: [] }))).toBe(true);
  });
});
