import { execa } from 'execa';
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it } from 'vitest';
import {
  defineCluster,
  Random,
  realClock,
  type ClusterDraft,
  type ClusterParts,
  type ProvisionRequest,
} from '../../src/internal.js';

const BIN = fileURLToPath(new URL('../../bin/faultline.js', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'faultline-cluster-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('a provider from outside the project', () => {
  copyFileSync(new URL('../../examples/cluster/children.mjs', import.meta.url), join(folder, 'children.mjs'));
  const faultline = (command: string) =>
    execa(process.execPath, [BIN, ...command.split(' '), '--plugin', 'children.mjs', '--cluster', 'children'], {
      cwd: folder,
      reject: false,
    });

  it('runs a system under faults', async () => {
    const { exitCode, stderr } = await faultline('test --nodes 3 --nemesis kill --time 6s --rate 20 --seed 1');
    expect(exitCode, stderr).toBe(0);
    const stored = (file: string): string => readFileSync(join(folder, 'results/latest', file), 'utf8');
    expect(JSON.parse(stored('plan.json'))).toMatchObject({ cluster: 'children' });
    expect(stored('history.ndjson')).toContain('kill');
  }, 120_000);

  it('is refused a fault that it does not offer', async () => {
    const { exitCode, stderr } = await faultline('test --nemesis partition');
    expect(exitCode).toBe(254);
    expect(stderr).toContain('nodes connect to each other directly');
  });
});

describe('defineCluster', () => {
  const parts: ClusterParts = { nodes: [], capabilities: new Map([['links', { ok: true, by: 'test' }]]) };
  const draft: ClusterDraft = {
    name: 'mine',
    description: '',
    examine: async () => ({ provider: 'mine', facts: [], capabilities: parts.capabilities }),
    provision: async () => parts,
  };
  const build = (provision: ClusterDraft['provision'], request: Partial<ProvisionRequest> = {}) =>
    defineCluster({ ...draft, provision }).provision({
      runId: 'test',
      runDir: folder,
      nodeCount: 0,
      ports: [],
      peerPorts: [],
      needs: [],
      clock: realClock(),
      random: Random.fromSeed(1),
      log: () => undefined,
      signal: new AbortController().signal,
      ...request,
    });

  it.each(['name', 'description', 'examine', 'provision', 'clean'])('rejects a wrong %s', (field) => {
    expect(() => defineCluster({ ...draft, [field]: 1 })).toThrow(`: ${field} `);
  });

  it.each<[string, unknown, Partial<ProvisionRequest>]>([
    ['no valid parts', undefined, {}],
    ['no valid nodes.0.index', { ...parts, nodes: [{ name: 'n1' }] }, {}],
    ['no valid net.apply', { ...parts, net: {} }, {}],
    ['no valid capabilities', { ...parts, capabilities: new Map([['kil', { ok: true }]]) }, {}],
    ['must return the nodes n1, n2', parts, { nodeCount: 2 }],
    ['no net, which the capability links needs', parts, { needs: ['links'] }],
  ])('rejects and undoes what provision built: %s', async (message, result, request) => {
    let undone = false;
    const cluster = build(async (_, { defer }) => {
      defer('remove', () => void (undone = true));
      return result as ClusterParts;
    }, request);
    await expect(cluster).rejects.toThrow(message);
    expect(undone).toBe(true);
  });

  it('tears down once, stage by stage, even if a step fails', async () => {
    const steps: string[] = [];
    const cluster = await build(async (_, { defer }) => {
      for (const stage of ['disconnect', 'stop', 'remove'] as const) defer(stage, () => void steps.push(stage));
      defer('stop', () => {
        throw new Error('stuck');
      });
      return parts;
    });
    await expect(cluster[Symbol.asyncDispose]()).rejects.toThrow('stuck');
    await expect(cluster[Symbol.asyncDispose]()).rejects.toThrow('stuck');
    expect(steps).toEqual(['stop', 'remove', 'disconnect']);
  });

  it('keeps the error of provisioning if teardown fails too', async () => {
    const lines: string[] = [];
    const provision: ClusterDraft['provision'] = async (_, { defer }) => {
      defer('remove', () => Promise.reject(new Error('stuck')));
      throw new Error('no room');
    };
    await expect(build(provision, { log: (line) => lines.push(line) })).rejects.toThrow('no room');
    expect(lines).toEqual(['not everything could be removed: stuck (run faultline clean to try again)']);
  });
});
