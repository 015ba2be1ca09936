import { inflateSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { resultOf } from '../../commands/batch/batch-item.js';
import type { RunData } from '../../runner/report/browser/viewer/format.js';
import { findingOf } from '../../runner/report/ci/finding.js';
import { Progress } from '../../runner/report/console/progress.js';
import { summaryText } from '../../runner/report/console/summary.js';
import { renderHtml } from '../../runner/report/testing/render-html.js';
import { isWellFormed } from '../../runner/report/testing/well-formed.js';
import { NodeNames } from '../../runner/store/node-names.js';
import type { RunFolder } from '../../runner/store/run-folder.js';
import { runRow } from '../../runner/store/run-row.js';
import { fault, leads, note } from '../../checkers/testing/tiered-runs.js';
import { call, judgedRun, manyGroups, SHOP, shopRun, STALE_READ, type Run } from '../support/tiered-run.js';

const HOSTILE = `</svg><img src=x onerror=alert(1)>"'&\u202e`;
const summaryOf = ({ results }: Run, verbose = false): string =>
  summaryText(results, [], { columns: 110, color: false, verbose }).replace(/\n {11}/g, ' ');

/** The text that a reader sees of a page, or of one of its sections. */
function textOf(page: string, id?: string): string {
  const part = id === undefined ? page : (new RegExp(`<section id="${id}">.*?</section>`, 's').exec(page)?.[0] ?? '');
  return part
    .replace(/<(script|style)\b.*?<\/\1>/gs, '')
    .replace(/<[^>]+>/g, ' ')
    .replace(/&#(\d+);/g, (_, code: string) => String.fromCharCode(Number(code)))
    .replace(/\s+/g, ' ');
}

function dataOf(page: string): RunData {
  const packed = /id="data">([^<]+)</.exec(page)?.[1] ?? '';
  return JSON.parse(inflateSync(Buffer.from(packed, 'base64')).toString()) as RunData;
}

describe('a compose project with tiers', async () => {
  const run = await shopRun();
  const page = renderHtml(run);

  it('keeps n1, n2 in its results', () => {
    expect(run.results.headline).toMatch(/^n2 returned 1 for k/);
    expect(run.results.rounds?.list[0]?.text).toMatch(/^api \(n1, n2\) was paused/);
  });

  it("has only the user's names on the console", () => {
    const text = summaryOf(run, true);
    expect(text).toMatch(/INVALID +api-2 returned 1 for k/);
    expect(text).toContain('tour: api (2 nodes) was paused for 2.0 s');
    expect(text).toContain('tour: worker was cut off from db for 3.0 s');
    expect(text).toContain('partition between:worker/db');
    expect(text).not.toMatch(/\bn\d\b/);
  });

  it('has both headlines in the index, for scripts and for the results browser', () => {
    const { headline, namedHeadline } = runRow('dir', run.plan, run.run, run.results);
    expect([headline, namedHeadline]).toEqual([run.results.headline, run.results.headline.replace('n2', 'api-2')]);
  });

  it("has the user's names in the summaries for CI, but not in their JSON", () => {
    const result = resultOf({ ...run, folder: { dir: 'results/shop' } as RunFolder });
    const finding = findingOf({ ...result, name: 'shop', expected: 'valid', outcome: 'failed', durationMs: 1 }, {});
    expect([result.headline, finding.sentence].map((text) => text.split(' ')[0])).toEqual(['n2', 'api-2']);
  });

  it('sums up the tiers in one line', () => {
    expect(summaryOf(run)).toContain(
      'tiers    faults: 1 in api, 1 in worker, 2 in db, none in cache · 1 of 4 links between them cut',
    );
  });

  it('has them in the live lines', () => {
    const lines: string[] = [];
    const options = { terminal: false, columns: () => 200, color: false, totalMs: 1000, write: () => undefined };
    const progress = new Progress({
      ...options,
      names: NodeNames.ofPlan(run.plan),
      onLine: (line) => lines.push(line),
    });
    for (const op of run.ops.filter(({ time }) => time < 7e9)) progress.event(op);
    progress.phase('load');
    progress.end();
    expect(lines[0]).toMatch(/faults: partition: worker cut off from db$/);
  });

  it('says once in the report what n1, n2 stand for', () => {
    const mapping = 'n1 = api-1, n2 = api-2, n3 = worker, n4 = db, n5 = cache';
    expect(textOf(page)).toContain(mapping);
    expect(textOf(page).replace(mapping, '')).not.toMatch(/\bn\d\b/);
    expect(JSON.stringify({ ...dataOf(page), nodes: [] })).not.toMatch(/\bn\d\b/);
  });

  it('shows what each tier and link got, in the picture and in the tables', () => {
    const [picture = '', tables = ''] = page.slice(page.indexOf('<section id="tiers">')).split('</svg>');
    expect(picture.match(/class="tier( gap)?"/g)).toEqual([
      ...Array<string>(3).fill('class="tier"'),
      'class="tier gap"',
    ]);
    expect(picture.match(/class="link gap"/g)).toHaveLength(3);
    expect(textOf(picture)).toMatch(/worker – db: partition 1.* api stateless api-1, api-2 pause 1 no kill/);
    expect(textOf(tables)).toContain('db db kill 1 partition 1 no pause cache cache no faults');
    expect(textOf(tables)).toContain('api – db no faults api – cache no faults worker – db partition 1');
  });

  it('shows an administrative call beside the proof and in the timeline, and not as a fault', () => {
    const words = 'admin move: moved k to shard 2';
    expect(textOf(page.slice(0, page.indexOf('<main>')))).toContain(words);
    const tracks = dataOf(page).tracks.filter(({ spans }) => JSON.stringify(spans).includes('admin'));
    expect(tracks).toEqual([{ label: 'admin', group: 'admin', spans: [[6.5e6, 8e6, words, 'admin']] }]);
    expect(textOf(page, 'faults')).not.toContain('admin');
  });
});

describe("the user's data", () => {
  it('keeps a key that is called like the node that answered', async () => {
    const events = STALE_READ.map((events) => events.map((event) => ({ ...event, key: 'n2' })));
    expect(summaryOf(await judgedRun(SHOP, events))).toMatch(/n2 returned 1 for n2.* · n2 = api-2/s);
  });

  it("keeps a value, and a server's error", async () => {
    const unknown = call(3, 'write', 'c', { type: 'info', error: { code: 'x', message: 'no route to n4 now' } });
    const events = [call(1, 'write', 'n3'), call(2, 'write', 'b'), unknown, call(4, 'read', 'n3')];
    const text = summaryOf(await judgedRun(SHOP, events));
    expect(text).toContain('api-2 returned "n3" for k');
    expect(text).toMatch(/write "c" at api-2 \(#\d+, x: no route to n4 now\)/);
  });

  it('tells services that are called n2 and n1 from the nodes', async () => {
    const instances = ['n2', 'n1'].map((label) => ({ service: label, label, hasClients: true }));
    const run = await judgedRun(instances, STALE_READ);
    expect(summaryOf(run)).toMatch(/INVALID +service n1 returned/);
    expect(summaryOf(run)).not.toContain('n1 = ');
    expect(textOf(renderHtml(run))).toContain('INVALID service n1 returned');
  });

  it('is escaped in the pictures and tables', async () => {
    const instances = SHOP.map((one) => ({ ...one, label: HOSTILE + one.label, tier: HOSTILE + one.tier }));
    const talks = note(1, 'runner', 'talks', [[`${HOSTILE}api`, `${HOSTILE}db`]]);
    const groups = [note(1, 'monitor', 'groups', { [HOSTILE]: ['n4'] }), leads(1, 'n4', HOSTILE)];
    const page = renderHtml(await judgedRun(instances, [...STALE_READ, talks, ...groups, fault(HOSTILE, 'n4', 2, 3)]));
    expect([textOf(page, 'tiers'), textOf(page, 'groups')].map((text) => text.includes('onerror'))).toEqual([
      true,
      true,
    ]);
    expect(page).not.toMatch(/<img|\u202e/);
    expect(isWellFormed(/<svg[^>]*aria-label="The tiers.*?<\/svg>/s.exec(page)?.[0] ?? '<')).toBe(true);
  });
});

describe('a system with groups', () => {
  it('lists few groups with their leaders, each in a row of the timeline', async () => {
    const run = await manyGroups(3);
    const page = renderHtml(run);
    expect(summaryOf(run)).toContain(
      'groups   failovers: 1 in rs0, none in rs1, none in rs2 · 1 of 3 got faults · 2 of 3 got data',
    );
    expect(textOf(page, 'groups')).toContain(
      'rs0 1 failover got data kill 1 n1, n2, n3 led by n1 → n2 rs1 no failover no data',
    );
    const leaders = dataOf(page).tracks.filter(({ group }) => group === 'leader');
    expect(leaders.map(({ label, spans }) => `${label} ${spans.length}`)).toEqual(['rs0 2', 'rs1 1', 'rs2 1']);
    expect(page).not.toContain('id="tiers"');
  });

  it('says nothing about failovers if leaders changed without a fault', async () => {
    const groups = note(1, 'monitor', 'groups', { rs0: ['n1', 'n2'], rs1: ['n3', 'n4'] });
    const run = await judgedRun(4, [call(0, 'write', 1), groups, leads(1, 'n1', 'rs0'), leads(2, 'n2', 'rs0')]);
    expect(summaryOf(run)).toContain('groups   0 of 2 got faults');
  });

  it('tells a round by the leaders of its own group', async () => {
    expect((await manyGroups(3)).results.rounds?.list[0]?.text).toBe(
      'n1, the leader of rs0, was killed and down for 3.0 s; n2 led after 1.0 s.',
    );
  });

  it('counts dozens of groups, and shows the least tested first', async () => {
    const run = await manyGroups(40);
    const page = renderHtml(run);
    expect(summaryOf(run)).toMatch(/groups {3}8 of 40 failed over · \d+ of 40 got faults · 39 of 40 got data/);
    expect(textOf(page, 'groups')).toMatch(/members rs1 no failover no data .* 28 more groups /);
    expect(dataOf(page).tracks.filter(({ group }) => group === 'leader')).toHaveLength(12);
  });

  it.each([
    ['No node led rs1 for', [note(9, 'monitor', 'leading', { node: 'n2', term: '1', group: 'rs1', leads: false })]],
    ['No leader of rs2 lasts', [21, 23, 25, 27].map((second) => leads(second, 'n3', 'rs2'))],
    ["The clients' most common error", []],
  ])('explains a standstill of five groups by the one at fault: %s', async (cause, events) => {
    const names = ['rs0', 'rs1', 'rs2', 'rs3', 'rs4'];
    const members = note(0, 'monitor', 'groups', Object.fromEntries(names.map((name) => [name, ['n1', 'n2', 'n3']])));
    const stuck = [21, 32].map((second) => call(second, 'read', null, { type: 'fail', error: { code: 'busy' } }));
    const run = [members, ...names.map((name) => leads(1, 'n2', name)), call(2, 'write', 1), ...stuck, ...events];
    const { results } = await judgedRun(3, [...run, note(20, 'runner', 'phase', 'final')]);
    expect(results.cause?.slice(0, cause.length)).toBe(cause);
  });
});

it('adds nothing to the report of a system of equal nodes', async () => {
  const run = await judgedRun(3, STALE_READ);
  expect(renderHtml(run)).not.toMatch(/id="(tiers|groups)"/);
  expect(summaryOf(run)).toMatch(/INVALID +n2 returned/);
  expect(Object.keys(run.results)).not.toContain('tiers');
});
