import { describe, expect, it } from 'vitest';
import { decisiveFindings } from '../../runner/analysis/results.js';
import { parseExplained } from '../../runner/report/explain/explained.js';
import { explainHtml } from '../../runner/report/explain/render.js';
import { syntheticRun } from '../../runner/report/testing/synthetic-run.js';
import { AnalyzedHistory } from '../../runner/analysis/analyzed-history.js';
import { judge } from '../../runner/registry/built-ins.js';
import { planContext } from '../../runner/run/judge/check-context.js';
import { preferFaultFree } from '../../runner/run/judge/fault-free.js';
import { simplestFirst } from '../../runner/shared/findings.js';
import { linearizable } from '../../checkers/linearizable/index.js';
import { PROVED } from '../../src/history/notes.js';
import { defineModel, History, NS_PER_MS, type Client, type Op, type System } from '../../src/internal.js';
import { deadlineIn } from '../../src/time/deadline.js';
import { earlyPlan, earlyRun } from '../support/early-runs.js';
import { judgeRun } from '../support/implied-target.js';

const FACTS = { runId: 'r', nodes: [], troubles: [], interrupted: false, durationMs: 1, zeroWallMs: 0 };
const LIMITS = { timeLimitMs: 600_000, memoryLimitBytes: 2 ** 29 };

/** A system whose reads return null after three seconds. */
function forgetful(system: System): System {
  const open: System['client']['open'] = async (context, run, signal) => {
    const client = await system.client.open(context, run, signal);
    const invoke: Client['invoke'] = async (call, inTime) => {
      const outcome = await client.invoke(call, inTime);
      const forgets = outcome.type === 'ok' && call.f === 'read' && run.clock.now() > 3000 * NS_PER_MS;
      return forgets ? { type: 'ok', value: null } : outcome;
    };
    return { invoke, [Symbol.asyncDispose]: () => client[Symbol.asyncDispose]() };
  };
  return { ...system, client: { ...system.client, open } };
}

describe('what the check during the load has proved', async () => {
  const plan = earlyPlan({ nemesis: ['none'], time: 20_000 });
  const { ops } = await earlyRun(plan, ({ system }) => ({ system: forgetful(system) }));
  const stored = JSON.parse(JSON.stringify(ops)) as Op[];
  const { finding } = stored.find(({ f }) => f === PROVED)!.value as { finding: { brief: string } };
  const expired = { ...deadlineIn(0), graceMs: Infinity };

  it.each([
    ['stops the checker', expired],
    ['is over before the checkers begin', { ...expired, graceMs: 0 }],
  ])('stands if the time limit %s', async (_, deadline) => {
    // Keys with repeated values need a search, for which there is no time.
    const repeated = stored.map((op) =>
      typeof op.process === 'number' && op.f !== 'read' ? { ...op, f: 'write', value: 1 } : op,
    );
    const limits = { ...LIMITS, timeLimitMs: 0, deadline };
    const results = await judgeRun(plan, History.from(repeated), FACTS, limits);
    expect(results).toMatchObject({ verdict: 'invalid', kind: 'safety', headline: finding.brief });
    expect(parseExplained(results)[0]?.finding?.brief).toBe(finding.brief);
    const unnoted = repeated.map((op) => (op.f === PROVED ? { ...op, value: null } : op));
    expect((await judgeRun(plan, History.from(unnoted), FACTS, limits)).verdict).toBe('unknown');
  });

  it('says nothing about another promise', async () => {
    const limits = { ...LIMITS, deadline: { ...expired, graceMs: 0 } };
    const results = await judgeRun({ ...plan, promise: 'eventual' }, History.from(stored), FACTS, limits);
    expect(results.verdict).toBe('unknown');
  });

  it('is not repeated by a check that finds it too', async () => {
    const results = await judgeRun(plan, History.from(stored), FACTS);
    const keys = decisiveFindings(results).map(({ key }) => key);
    expect(keys).toEqual([...new Set(keys)]);
  });
});

describe('the finding that leads', () => {
  const model = defineModel<unknown>({
    name: 'cell',
    operations: { put: 'a value -> null', get: 'null -> the value' },
    init: () => null,
    apply: (value, { f, argument }) => (f === 'put' ? { state: argument } : { state: value, result: value }),
  });
  const checker = linearizable({ model });
  const plan = { ...syntheticRun({ seed: 1, operations: 10 }).plan, nemeses: ['kill'] };
  const call = (key: string, f: string, value: unknown) => [
    { process: 0, type: 'invoke', key, f, value: f === 'get' ? null : value },
    { process: 0, type: 'ok', key, f, value },
  ];
  const reads = (key: string, count: number) => Array.from({ length: count }, () => call(key, 'get', null)).flat();
  const stale = (key: string) => [...call(key, 'put', 1), ...call(key, 'get', null)];
  const fault = {
    process: 'nemesis/kill',
    type: 'info',
    f: 'start',
    value: { id: 1, nemesis: 'kill', targets: ['n1'] },
  };

  async function judged(events: readonly object[]) {
    const history = History.from(events.map((event, index) => ({ ...event, index, time: index }) as Op));
    const context = { ...LIMITS, ...planContext(plan, history.notes) };
    const found = await judge([checker], history, context);
    const { judgement } = await preferFaultFree(found, [checker], new AnalyzedHistory(history, undefined), context);
    const [result] = judgement.outcomes.flatMap((outcome) => (outcome.status === 'judged' ? outcome.result : []));
    return { ...result!, lead: simplestFirst(result!.anomalies)[0]!, explained: parseExplained(result!) };
  }

  it('is a proof, even if a violation before the first fault could not be narrowed', async () => {
    const { lead, anomalies, explained } = await judged([
      ...reads('long', 200),
      ...call('long', 'get', 5),
      fault,
      ...stale('short'),
    ]);
    expect(anomalies.map(({ key }) => key)).toEqual(['short', 'long']);
    expect(lead.key).toBe('short');
    expect(explained[0]?.finding).toBe(lead);
  });

  it('is drawn, even if only the check of the beginning has narrowed it', async () => {
    const later = ['a', 'b', 'c', 'd', 'e'].flatMap(stale);
    const { lead, explained } = await judged([...reads('early', 3), ...stale('early'), fault, ...later]);
    expect(lead.key).toBe('early');
    expect(explained[0]).toMatchObject({ key: 'early', finding: lead });
  });

  it('heads the explanation page, even if only another has a diagram', async () => {
    const { explained } = await judged(stale('k'));
    const lead = { kind: 'double-booking', brief: 'A seat was sold twice.', message: 'Both got it.', ops: [0, 1] };
    expect(/<h1[^>]*>(.*?)<\/h1>/.exec(explainHtml(explained, { title: 'a run', lead }))?.[1]).toBe(lead.brief);
  });
});
