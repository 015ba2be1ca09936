import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { systems } from '../../runner/registry/built-ins.js';
import { courseOf } from '../../runner/run/course.js';
import { summarize } from '../../commands/search/summary.js';
import { RunFolder } from '../../runner/store/run-folder.js';
import { defineSystem, EXIT, type NodeStatus, type System } from '../../src/internal.js';
import { run, scratchFolder } from '../support/command.js';
import { planRun, runInMemory } from '../support/implied-target.js';

const scratch = scratchFolder().folder;
const { signal } = new AbortController();
const paxos = systems['paxos'] as Required<System>;
const { status } = paxos;
const OPTIONS = { cluster: 'sim', nodes: 3, schedule: ['depose'], workload: ['register'], rate: 20, time: 8000 };
const FLAGS = [
  '--cluster',
  'sim',
  '--nodes',
  '3',
  '--schedule',
  'depose',
  '--rate',
  '20',
  '--time',
  '8s',
  '--seed',
  '1',
];

/** Makes the correct service misreport its status. */
function misreport(change: (status: NodeStatus) => NodeStatus): void {
  vi.spyOn(paxos, 'status').mockImplementation(async (...args) => {
    const answer = await status(...args);
    return answer && change(answer);
  });
}
const sameTerm = (answer: NodeStatus): NodeStatus => ({ ...answer, term: '1' });
afterEach(() => void vi.restoreAllMocks());

it('passes the correct service, and does not change the course of its run', async () => {
  const plan = planRun(OPTIONS, 1, 0);
  const { oneLeaderPerTerm: _, ...older } = plan;
  const [checked, unchecked] = [await runInMemory(plan, signal), await runInMemory(older, signal)];
  expect(checked.results.checkers.find(({ name }) => name === 'terms')).toMatchObject({ valid: true });
  expect(unchecked.results.checkers.map(({ name }) => name)).not.toContain('terms');
  const [course, oldCourse] = [checked, unchecked].map(({ ops }) => [...courseOf(ops)].map(({ text }) => text));
  expect(course).toEqual(oldCourse);
});

it('shows two leaders of a term in the console, the report and JUnit, and again in the stored run', async () => {
  misreport(sameTerm);
  const junit = join(scratch, 'junit.xml');
  const { code, err } = await run(['test', ...FLAGS, '--fail-fast', '--results', scratch, '--junit', junit]);
  const folder = RunFolder.open(/stored in (.*)/.exec(err)?.[1] ?? '');
  const { headline, shortenedToMs } = folder.results();
  expect([code, headline]).toEqual([EXIT.invalid, expect.stringMatching(/^n\d and n\d both led term 1\.$/)]);
  expect(shortenedToMs).toBeDefined();
  expect(readFileSync(junit, 'utf8')).toContain(headline);
  for (const text of [err, readFileSync(folder.path('report.html'), 'utf8')])
    expect(text).toMatch(/\d s.*reported that it leads term 1.*\d s.*also reported that it leads term 1/s);
  expect(readFileSync(folder.path('messages.html'), 'utf8')).toMatch(/runs from .* ms, when n\d becomes leader/);
  vi.restoreAllMocks();
  const again = await run(['check', folder.dir, '--json']);
  expect([again.code, JSON.parse(again.out)]).toMatchObject([EXIT.invalid, { headline }]);
});

it('a search groups the failure by its kind', async () => {
  misreport(sameTerm);
  const summary = await summarize(planRun(OPTIONS, 1, 0), signal);
  expect(summary).toMatchObject({ verdict: 'invalid', kind: 'safety', checker: 'terms', anomaly: 'two-leaders' });
});

it('skips a single node, but notices its restart without a life in the status if the plan asks', async () => {
  misreport(({ life: _, ...answer }) => sameTerm(answer));
  const plan = planRun({ cluster: 'sim', nodes: 1, nemesis: ['kill'], time: 8000, rate: 20 }, 1, 0);
  expect(plan.oneLeaderPerTerm).toBeUndefined();
  const oneLeaderPerTerm = { durable: true, survivesPower: true, detectsDataLoss: true };
  const { results } = await runInMemory({ ...plan, oneLeaderPerTerm }, signal);
  expect(results.headline).toBe('n1 led term 1 both before and after a restart.');
});

it('leaves the headline to a wrong answer, and mentions the term', async () => {
  misreport(sameTerm);
  const { results } = await runInMemory(planRun({ ...OPTIONS, bug: ['local-read'] }, 1, 0), signal);
  expect(results.headline).toMatch(/returned/);
  expect(results.cause).toMatch(/ Also, n\d and n\d both led term 1 \(seen at .* and .*\)\.$/);
});

it('a declaration that no status has tested is unknown', async () => {
  misreport(({ term: _, ...answer }) => answer);
  const { results } = await runInMemory(planRun(OPTIONS, 1, 0), signal);
  expect(results).toMatchObject({ verdict: 'unknown', kind: 'coverage' });
  expect(`${results.headline} ${results.advice}`).toMatch(/oneLeaderPerTerm, but that was not tested.*role and term/);
});

it('defineSystem accepts only a boolean, and only with a status', () => {
  const client = { connect: () => null, operations: { read: () => null } };
  const define = (more: object) => () =>
    defineSystem({ name: 'mydb', workloads: ['register'], start: () => ['mydb'], client, ...more });
  expect(define({ oneLeaderPerTerm: true, status: () => ({}) })().oneLeaderPerTerm).toBe(true);
  expect(define({ oneLeaderPerTerm: 'yes', status: () => ({}) })).toThrow(/oneLeaderPerTerm is invalid/);
  expect(define({ oneLeaderPerTerm: true })).toThrow(/oneLeaderPerTerm is invalid: it needs status/);
});
