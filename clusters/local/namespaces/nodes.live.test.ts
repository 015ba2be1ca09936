import { execFile } from 'node:child_process';
import { chmodSync, cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { clockSupport } from '../../shared/clocks/node-clock.js';
import { bundleFolder } from '../../shared/programs/bundle-files.js';
import { examineLocal } from '../examine.js';
import { bundleProgram } from '../testing/bundle.js';
import { Folder } from '../testing/cluster.js';
import type { Seen } from '../testing/enclosed.js';
import { namespaces } from './enclosure.js';
import { diskMib, fullDiskSupport } from './memory-disk.js';
import { privateMounts } from './mounts.js';
import { requireEnclosure } from './network.js';
import { toolPath } from './shell.js';

const NOBODY = 65_534;
const SELF = process.getuid?.() ?? NOBODY;
const MISSING = ['/var/faultline-test/a b', '/faultline-test'];

it('leaves the network alone outside of fresh namespaces, whatever the environment says', () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('FAULTLINE_INSIDE', '1:1');
  expect(requireEnclosure).toThrow('need a controller in fresh namespaces');
});

it.each([
  ['tmp', 'not absolute'],
  ['/', 'programs need its contents'],
  ['/tmp/../usr/', 'programs need its contents'],
  ['/etc/passwd/x', 'passwd is not a folder'],
])('refuses the private folder %s', (folder, why) => {
  expect(() => privateMounts([folder], { readOnly: [], writable: [] }, '/stage')).toThrow(why);
});

it('offers no full disk where a database would outgrow the memory', () => {
  expect([fullDiskSupport(511).ok, fullDiskSupport(512).ok]).toEqual([false, true]);
});

describe.skipIf(!namespaces.support().ok)('local nodes (need permission to create namespaces)', () => {
  let folder: Folder;
  const program = (): string => join(folder.path, 'faultline/dist/bundle/enclosed.mjs');

  beforeAll(async () => {
    folder = await Folder.make();
    chmodSync(folder.path, 0o755);
    cpSync(bundleFolder(), join(program(), '..'), { recursive: true, filter: (path) => !path.endsWith('.map') });
    cpSync(join(bundleFolder(), '../../bin'), join(folder.path, 'faultline/bin'), { recursive: true });
    writeFileSync(join(program(), '../package.json'), '{"type":"module"}');
    await bundleProgram('enclosed.ts', program());
  });
  afterAll(() => folder[Symbol.asyncDispose]());

  it('have addresses with packets only, and never a memory limit', async () => {
    const packets = await examineLocal({ links: 'packets', nodeCount: 1 });
    const relays = await examineLocal({ nodeCount: 1 });
    expect(packets.facts.at(-1)?.detail).toMatch(/^packets, by /);
    expect(packets.capabilities.get('addresses')?.ok).toBe(true);
    expect(packets.capabilities.get('out-of-memory')?.ok).toBe(false);
    expect(relays.capabilities.get('addresses')).toMatchObject({ ok: false, remedy: 'Use --links packets.' });
  });

  describe.each(SELF === 0 ? [0, NOBODY] : [SELF])('of user %i', (uid) => {
    let seen: Seen;
    let runDir: string;

    beforeAll(async () => {
      runDir = join(folder.path, `${uid}'s "run" $HOME`);
      mkdirSync(runDir);
      chmodSync(runDir, 0o777);
      const user = vi.spyOn(process as Required<typeof process>, 'getuid').mockReturnValue(uid);
      const backoff = uid === 0 ? 'kernel' : 'short';
      const { argv, env } = namespaces.enclose([process.execPath, program(), runDir, backoff, tmpdir(), ...MISSING]);
      user.mockRestore();
      const options = { env, cwd: folder.path, ...(uid === SELF ? {} : { uid, gid: uid }) };
      seen = JSON.parse((await promisify(execFile)(argv[0], argv.slice(1), options)).stdout) as Seen;
    }, 90_000);

    it('have their own names, addresses and ports', () => {
      expect(seen).toMatchObject({ hostname: 'n2', peer: '10.77.1.2', ipv6: '' });
      expect(seen.endpoints.map(({ host, port }) => `${host}:${port}`)).toEqual([
        '0.0.0.0:80',
        '10.77.1.1:80',
        '10.77.1.1:7001',
        '10.77.1.2:7001',
      ]);
      expect(seen.client).toBe(toolPath('nft') === 'nft' ? '10.77.1.254' : '127.0.0.1');
    });

    it.skipIf(!existsSync('/proc/sys/net/ipv4/tcp_rto_max_ms'))(
      'limit the backoff on request (needs Linux 6.15)',
      () => {
        expect(seen.backoff).toBe(uid === 0 ? '120000' : '1000');
      },
    );

    it("start programs with their variables and folder, and with only the user's rights", () => {
      expect(seen.greeting).toBe(`a b ${runDir}/nodes/n1/data\n`);
      expect(/\s0+$/.test(seen.capabilities)).toBe(uid !== 0);
      expect(seen.start).toMatch(/cannot start no-such-program/);
      expect(seen.exec).toMatch(/n2: cannot run no-such-program/);
    });

    it('have private folders, even above the run or missing on the host', () => {
      expect(seen.project).toContain('Read-only file system');
      expect(seen.owners).toBe('n2\nn2\nn2\nn2');
      expect(readFileSync(join(runDir, 'whose'), 'utf8')).toBe('n1\n');
      expect(MISSING.filter((path) => existsSync(path))).toEqual([]);
    });

    it.skipIf(!fullDiskSupport(diskMib(2)).ok)(
      'fill one disk, free it and keep its data (needs 2 GiB of memory)',
      () => {
        expect(seen.disk?.full).toContain('No space left on device');
        expect(seen.disk).toMatchObject({ other: '', end: { observed: true }, healed: '' });
        expect(readFileSync(join(runDir, 'nodes/n1/data/file'), 'utf8')).toBe('kept\n');
      },
    );

    it.skipIf(!clockSupport().ok)('have their own clocks (needs libfaketime)', () => {
      expect(seen.hoursAhead).toBe(1);
    });

    it('get a new boot ID at each power failure, while the host and the other nodes keep theirs', () => {
      const { before, again, after, fileSystem, others } = seen.bootIds;
      const ofHost = readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim();
      expect(after).toMatch(/^[\da-f-]{36}$/);
      expect(new Set([ofHost, before, after]).size).toBe(3);
      expect([again, fileSystem, others]).toEqual([before, 'proc', [ofHost, ofHost]]);
    });

    it('report failures of the cluster itself', () => {
      expect(seen.second).toMatch(/fresh namespaces/);
      expect(seen.holder).toBe('n3: cannot set up its namespaces: no veth');
      expect(seen.outgrown).toBe('small: its data has outgrown its 1 MiB of memory');
      expect(seen.lost).toMatch(/^n2: the agent in its namespace is gone/);
    });
  });
});
