import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { escapeHtml } from '../../runner/report/html/escape.js';
import { syntheticRun } from '../../runner/report/testing/synthetic-run.js';
import { runUrl } from './urls.js';
import { TestResults } from './testing/results-folder.js';
import { storeRuns } from './testing/stored-runs.js';
import { unzip } from './testing/unzip.js';

const { plan, run, results } = syntheticRun({ seed: 1, operations: 10, verdict: 'invalid' });
const RUN = 'nightly/20260101T000000.000Z-1';
let folder: TestResults;

beforeEach(() => {
  folder = new TestResults();
  writeFileSync(join(folder.around, 'secret'), 'a secret');
  for (const [name, value] of [
    ['plan.json', plan],
    ['run.json', run],
    ['results.json', results],
  ] as const)
    folder.write(`${RUN}/${name}`, value);
  folder.write(
    `${RUN}/report.html`,
    `<head><title>Report</title></head><body><a href="explain.html#k1">why</a><a href="#plan">plan</a></body>`,
  );
  folder.write(`${RUN}/throughput.svg`, '<svg xmlns="http://www.w3.org/2000/svg"/>');
  folder.write(`${RUN}/nodes/n1/log/program.log`, '<script>alert(1)</script>\n');
  folder.write(`${RUN}/nodes/n1/data/wal`, new Uint8Array([1, 0, 2]));
  symlinkSync(folder.around, join(folder.root, RUN, 'nodes/out'));
  symlinkSync(join(folder.around, 'secret'), join(folder.root, RUN, 'secret'));
  symlinkSync(RUN, join(folder.root, 'latest'));
});
afterEach(() => folder[Symbol.dispose]());

describe('pages', () => {
  it.each([
    ['/', '1 of 1 run failed'],
    ['/?q=nowhere', 'No run matches'],
    [`/runs/${RUN}/files`, `/zip/${RUN}.zip`],
    ['/trends', 'Trends of register'],
    [`/compare?run=${RUN}&run=${RUN}`, 'Both runs are invalid'],
    ['/compare?run=x', 'select two'],
    [`/files/${RUN}/nodes/`, 'n1/'],
  ])('%s', async (url, text) => {
    const response = await folder.app().request(url);
    expect([response.status, response.headers.get('content-type')]).toEqual([200, 'text/html; charset=UTF-8']);
    expect(await response.text()).toContain(text);
  });

  it.each([
    '/nothing',
    '/runs/nightly/none',
    '/runs/nightly',
    '/runs/',
    '/zip/nightly/none.zip',
    `/zip/${RUN}`,
    '/events/none',
    `/compare?run=${RUN}&run=none`,
    `/files/${RUN}/none`,
  ])('report that %s is not found', async (url) => {
    expect((await folder.app().request(url)).status).toBe(404);
  });

  it.each([
    ['/runs/latest', runUrl(RUN)],
    ['/runs/latest/files', `/runs/${RUN}/files`],
    [`/runs/${RUN}/report.html`, runUrl(RUN)],
    [`/runs/${RUN}/nodes/n1/log/program.log`, `/files/${RUN}/nodes/n1/log/program.log`],
  ])('redirect %s to %s', async (url, target) => {
    const response = await folder.app().request(url);
    expect([response.status, response.headers.get('location')]).toEqual([302, target]);
  });

  it('show the report below the navigation, with the same protections as the stored file', async () => {
    const page = await folder.app().request(runUrl(RUN));
    const file = await folder.app().request(`/files/${RUN}/report.html`, { method: 'HEAD' });
    expect([...page.headers]).toEqual([...file.headers].filter(([name]) => name !== 'content-length'));
    expect(await page.text()).toContain(`</nav><a href="/runs/${RUN}/explain.html#k1">why</a><a href="#plan">`);
  });

  it.each(['missing', '../../../outside.html', 'nodes/n1/report.html'])(
    'show the verdict instead of a report that is a link to %s',
    async (target) => {
      for (const path of ['../outside.html', `${RUN}/nodes/n1/report.html`]) folder.write(path, '<head><body>a secret');
      rmSync(join(folder.root, RUN, 'report.html'));
      symlinkSync(target, join(folder.root, RUN, 'report.html'));
      const text = await (await folder.app().request(runUrl(RUN))).text();
      expect(text).toContain(escapeHtml(results.headline));
      expect(text).not.toContain('a secret');
    },
  );

  it('name damaged runs, and show the others', async () => {
    folder.write('nightly/damaged/plan.json', 'no JSON');
    folder.write('nightly/half/plan.json', plan);
    folder.write('nightly/half/results.json', '{"format":1}');
    const app = folder.app();
    const list = await (await app.request('/')).text();
    expect(list).toContain('2 folders could not be read');
    expect(list).toContain(runUrl(RUN));
    const page = await app.request('/runs/nightly/half');
    expect([page.status, (await page.text()).includes('Some files could not be read')]).toEqual([200, true]);
    expect((await app.request(`/compare?run=nightly/half&run=${RUN}`)).status).toBe(200);
  });

  it('escape untrusted text', async () => {
    const hostile = `"'><script>alert(1)</script><img src=x onerror=alert(2)>`;
    const bad = syntheticRun({ seed: 2, operations: 10, verdict: 'invalid', hostile });
    const dir = `nightly/'"><img src=x onerror=alert(3)>`;
    const hostilePlan = { ...bad.plan, suite: hostile, system: hostile, workload: hostile, nemeses: [hostile] };
    folder.write(`${dir}/plan.json`, hostilePlan);
    folder.write(`${dir}/run.json`, { ...bad.run, entry: hostile, revision: hostile, started: `2026-01-01"><b>` });
    folder.write(`${dir}/results.json`, bad.results);
    folder.write(`${dir}/<img src=x onerror=alert(4)>`, '');
    folder.write(`${dir}-live/plan.json`, hostilePlan);
    folder.write(`${dir}-live/history.ndjson`, bad.ops.map((op) => `${JSON.stringify(op)}\n`).join(''));
    const app = folder.app();
    const dirs = [dir, `${dir}-live`];
    for (const url of [
      '/',
      `/?q=${encodeURIComponent(hostile)}&suite=${encodeURIComponent(hostile)}`,
      ...dirs.map(runUrl),
      `${runUrl(dir)}/files`,
      `/compare?run=${RUN}`,
      `/trends?suite=${encodeURIComponent(hostile)}`,
      `/compare?${dirs.map((name) => `run=${encodeURIComponent(name)}`).join('&')}`,
      `/files/${encodeURI(dir)}`,
    ]) {
      const response = await app.request(url);
      const text = await response.text();
      expect([url, response.status, /<script>|<img src=x|<b>"/.exec(text)]).toEqual([url, 200, null]);
      expect(text).toContain('onerror');
    }
  });
});

describe('stored files', () => {
  it.each([
    ['report.html', 'text/html; charset=utf-8', 'sandbox allow-scripts;'],
    ['throughput.svg', 'image/svg+xml', 'sandbox;'],
    ['results.json', 'text/plain; charset=utf-8', 'sandbox;'],
    ['nodes/n1/log/program.log', 'text/plain; charset=utf-8', 'sandbox;'],
    ['nodes/n1/data/wal', 'application/octet-stream', 'sandbox;'],
  ])('%s is served as %s and cannot access this server', async (name, type, policy) => {
    const response = await folder.app().request(`/files/${RUN}/${name}`);
    expect([
      response.status,
      response.headers.get('content-type'),
      response.headers.get('x-content-type-options'),
    ]).toEqual([200, type, 'nosniff']);
    expect(response.headers.get('content-security-policy')).toContain(policy);
    expect(response.headers.get('content-security-policy')).not.toContain('allow-same-origin');
    expect((await response.arrayBuffer()).byteLength).toBe(Number(response.headers.get('content-length')));
  });

  it('are pages only at the top of a run folder, so node output stays text', async () => {
    folder.write(`${RUN}/nodes/n1/data/report.html`, '<script>alert(1)</script>');
    folder.write(`${RUN}/other.html`, '<script>alert(1)</script>');
    for (const name of ['nodes/n1/data/report.html', 'other.html'])
      expect((await folder.app().request(`/files/${RUN}/${name}`)).headers.get('content-type')).toBe(
        'text/plain; charset=utf-8',
      );
  });

  it.each([
    '/files/../secret',
    '/files/%2e%2e/secret',
    '/files/..%2fsecret',
    '/files/%2e%2e%2fsecret',
    '/files/..%5csecret',
    '/files/..\\secret',
    '/files/%252e%252e/secret',
    '/files//etc/passwd',
    '/files/%2fetc%2fpasswd',
    '/files/nightly/../../secret',
    '/files/nightly%00/',
    '/files/%ff',
    `/files/${RUN}/secret`,
    `/files/${RUN}/nodes/out/secret`,
    `/files/${RUN}/nodes/out/`,
    `/files/${RUN}/nodes/out/..%2f..%2fetc/passwd`,
    '/runs/%2e%2e/x',
    '/zip/..%2f..%2fx.zip',
  ])('do not expose other files through %s', async (url) => {
    const response = await folder.app().request(url);
    expect([400, 404]).toContain(response.status);
    expect(await response.text()).not.toContain('a secret');
  });

  it('are served through links that stay inside the folder', async () => {
    expect(await (await folder.app().request('/files/latest/report.html')).text()).toContain('Report');
  });

  it('are zipped without following links', async () => {
    const response = await folder.app().request(`/zip/${RUN}.zip`);
    const files = unzip(Buffer.from(await response.arrayBuffer()));
    const name = RUN.split('/')[1] ?? '';
    expect([...files.keys()]).toEqual(
      [
        'nodes/n1/data/wal',
        'nodes/n1/log/program.log',
        'plan.json',
        'report.html',
        'results.json',
        'run.json',
        'throughput.svg',
      ].map((file) => `${name}/${file}`),
    );
    expect(files.get(`${name}/nodes/n1/data/wal`)).toEqual(Buffer.from([1, 0, 2]));
    expect(JSON.parse(files.get(`${name}/plan.json`)?.toString() ?? '')).toEqual(plan);
  });

  it.runIf(process.platform === 'linux')('are zipped even if their names are not UTF-8', async () => {
    const inData = (name: string) => Buffer.from(join(folder.root, RUN, 'nodes/n1/data', name), 'latin1');
    mkdirSync(inData('d\u00E9'));
    for (const name of ['\u00FE', '\u00FF', 'd\u00E9/a', '..\\b']) writeFileSync(inData(name), 'kept');
    const response = await folder.app().request(`/zip/${RUN}.zip`);
    const files = [...unzip(Buffer.from(await response.arrayBuffer()))].filter(([, bytes]) => String(bytes) === 'kept');
    expect(files.map(([name]) => name.split('/data/')[1])).toEqual(['..%5Cb', 'd%E9/a', '%FE', '%FF']);
    expect((await folder.app().request(runUrl(RUN))).status).toBe(200);
  });

  it('stop streaming when the server stops, even in a zip', async () => {
    folder.write(
      `${RUN}/history.ndjson`,
      new Uint8Array(8_000_000).map((_, i) => (i * 7919) >> 3),
    );
    const response = await folder.app().request(`/zip/${RUN}.zip`);
    folder.end();
    await expect(response.arrayBuffer()).rejects.toThrow();
  });
});

describe('every response', () => {
  it('forbids scripts, styles and frames from other origins', async () => {
    storeRuns(folder.root, { count: 4 });
    for (const url of ['/', '/none', '/trends', `/files/${RUN}/plan.json`]) {
      const { headers } = await folder.app().request(url);
      expect(headers.get('content-security-policy')).toMatch(/default-src 'none'.*frame-ancestors 'none'/);
      expect(
        ['x-frame-options', 'x-content-type-options', 'referrer-policy', 'cache-control'].map((name) =>
          headers.get(name),
        ),
      ).toEqual(['DENY', 'nosniff', 'no-referrer', 'private, no-cache']);
    }
  });

  it.each(['POST', 'PUT', 'DELETE', 'PATCH', 'OPTIONS'])('refuses %s', async (method) => {
    const response = await folder.app().request('/', { method });
    expect([response.status, response.headers.get('allow')]).toEqual([405, 'GET, HEAD']);
  });

  it.each(['/', `/runs/${RUN}`, `/zip/${RUN}.zip`, `/files/${RUN}/plan.json`, `/events/${RUN}`])(
    'answers HEAD of %s without a body',
    async (url) => {
      const response = await folder.app().request(url, { method: 'HEAD' });
      expect([response.status, await response.text()]).toEqual([200, '']);
    },
  );

  it.each([
    ['localhost', 200],
    ['localhost:8420', 200],
    ['127.0.0.1:9', 200],
    ['[::1]:8420', 200],
    ['evil.example', 403],
    ['localhost.evil.example:8420', 403],
    ['127.0.0.1.evil.example', 403],
    ['', 403],
  ])('on loopback answers the host name %j with %i', async (host, status) => {
    expect((await folder.app().request('/', { headers: { host } })).status).toBe(status);
  });

  it('accepts any host name when not bound to loopback', async () => {
    expect((await folder.app({ local: false }).request('/', { headers: { host: 'build.example' } })).status).toBe(200);
  });
});

it('shows an empty folder', async () => {
  using empty = new TestResults();
  mkdirSync(join(empty.root, 'screenshots'));
  for (const url of ['/', '/trends']) expect((await empty.app().request(url)).status).toBe(200);
});
