import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { Op } from '../../../src/history/op.js';
import { syntheticRun } from '../../../runner/report/testing/synthetic-run.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import { TestResults } from '../testing/results-folder.js';
import { Tail } from './tail.js';

const { plan, run, results } = syntheticRun({ seed: 1, operations: 10 });
const RUN = 's/1';

/** The events of a stream, one after the other. */
async function* eventsOf(response: Response): AsyncGenerator<{ readonly name: string; readonly data: string }> {
  let text = '';
  for await (const chunk of response.body ?? []) {
    text += Buffer.from(chunk).toString();
    for (let end = text.indexOf('\n\n'); end >= 0; end = text.indexOf('\n\n')) {
      const [, name = '', data = ''] = /^event: (.*)\ndata: (.*)$/.exec(text.slice(0, end)) ?? [];
      yield { name, data: JSON.parse(data) as string };
      text = text.slice(end + 2);
    }
  }
}

/** Reads until an event contains the text. */
async function until(
  events: AsyncGenerator<{ readonly name: string; readonly data: string }>,
  expected: string,
): Promise<string> {
  for (;;) {
    const next = await events.next();
    if (next.done === true) throw new Error(`the events ended without ${expected}`);
    if (next.value.data.includes(expected) || next.value.name === expected) return next.value.data;
  }
}

function store(folder: TestResults, controllerPid: number): (...ops: readonly Partial<Op>[]) => void {
  folder.write(`${RUN}/plan.json`, { ...plan, timeMs: 30_000 });
  folder.write(`${RUN}/run.json`, { ...run, controllerPid, started: new Date().toISOString() });
  return (...ops) =>
    appendFileSync(
      join(folder.root, RUN, 'history.ndjson'),
      ops
        .map((op) => `${JSON.stringify({ time: NS_PER_S, process: 0, type: 'ok', f: 'read', value: 1, ...op })}\n`)
        .join(''),
    );
}

it('corrects the length of the load once an election has been measured', async () => {
  using folder = new TestResults();
  const append = store(folder, process.pid);
  folder.write(`${RUN}/plan.json`, { ...plan, leastTimeMs: 20_000, timeMs: 60_000 });
  append({ process: 'runner', type: 'info', f: 'phase', value: 'load' });
  const events = eventsOf(await folder.app().request(`/events/${RUN}`));
  expect(await until(events, '0 s of')).toContain('0 s of 60 s');
  append({ process: 'runner', type: 'info', f: 'round', value: { loadMs: 44_700 }, time: 3 * NS_PER_S });
  expect(await until(events, '2 s of')).toContain('2 s of 45 s');
  await events.return(undefined);
});

it('follows a run from its first event to its report', async () => {
  using folder = new TestResults();
  const append = store(folder, process.pid);
  const events = eventsOf(await folder.app().request(`/events/${RUN}`));
  await until(events, 'not started');
  append({ process: 'runner', type: 'info', f: 'phase', value: 'load' }, {}, {});
  expect(await until(events, '0 s of 30 s')).toContain('<b>2</b><span>ok</span>');
  append({
    process: 'nemesis/kill',
    type: 'info',
    f: 'start',
    value: { kind: 'leader', targets: ['n3'] },
    time: 7 * NS_PER_S,
  });
  expect(await until(events, 'kill leader: n3')).toMatch(/6 s of 30 s.*6\.0 s: begins/);
  append({ type: 'info', error: { code: 'timeout' }, time: 8 * NS_PER_S });
  await until(events, '<b>1</b><span>unknown</span>');
  folder.write(`${RUN}/results.json`, results);
  await until(events, 'The report is being generated');
  folder.write(`${RUN}/report.html`, '');
  expect(await until(events, 'Open the report')).toContain(`/runs/${RUN}`);
  await until(events, 'end');
  expect((await events.next()).done).toBe(true);
});

it('names a leader only while it leads', async () => {
  using folder = new TestResults();
  const append = store(folder, process.pid);
  const events = eventsOf(await folder.app().request(`/events/${RUN}`));
  append({ process: 'monitor', type: 'info', f: 'leader', value: { node: 'n2', term: '1' } });
  await until(events, '<b>n2</b>');
  append({ process: 'monitor', type: 'info', f: 'leading', value: { node: 'n2', term: '1', leads: false } }, {});
  expect(await until(events, '<b>1</b><span>ok')).toContain('<b>none known</b>');
});

it('explains how to check a run whose controller is gone', async () => {
  using folder = new TestResults();
  store(folder, 2 ** 22 + 1);
  const events = eventsOf(await folder.app().request(`/events/${RUN}`));
  expect(await until(events, 'Unfinished')).toContain(`faultline check ${join(folder.root, RUN)}`);
  await until(events, 'end');
});

it('ends with the server', async () => {
  using folder = new TestResults();
  store(folder, process.pid);
  const events = eventsOf(await folder.app().request(`/events/${RUN}`));
  await until(events, 'state');
  folder.end();
  while ((await events.next()).done !== true);
});

it('returns a line that arrives in parts once, when it is complete', async () => {
  using folder = new TestResults();
  const path = join(folder.root, 'history.ndjson');
  const tail = new Tail(path);
  const read = async (text: string | Uint8Array): Promise<readonly string[]> => {
    appendFileSync(path, text);
    return (await tail.read()).lines;
  };
  expect((await tail.read()).lines).toEqual([]);
  const sign = Buffer.from('ü');
  expect(await read('one\ntw')).toEqual(['one']);
  expect(await read(sign.subarray(0, 1))).toEqual([]);
  expect(await read(Buffer.concat([sign.subarray(1), Buffer.from('o\n\n')]))).toEqual(['twüo', '']);
  expect(await read('')).toEqual([]);
});
