import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, it } from 'vitest';
import { namespaces } from '../../clusters/local/namespaces/enclosure.js';
import { faultline, scratchFolder } from '../support/command.js';

const { folder } = scratchFolder();

beforeEach(({ skip }) => {
  const support = namespaces.support();
  if (!support.ok) skip(support.why);
  skip(!existsSync('/usr/sbin/mariadbd'), 'MariaDB is not installed; on Debian: apt-get install mariadb-server');
});

const test = (name: string, options: string) =>
  faultline('test', '--system', 'mariadb', '--seed', '1', '--results', folder, '--name', name, ...options.split(' '));

/** The components that a node has been in, with their sizes: `primary 3, minority 1`. */
function componentsOf(name: string, node: string): string {
  const log = readFileSync(join(folder, name, 'latest/nodes', node, 'log/mariadb.log'), 'utf8');
  return [...log.matchAll(/New COMPONENT: primary = (yes|no),.* memb_num = (\d+)/g)]
    .map(([, primary, size]) => `${primary === 'yes' ? 'primary' : 'minority'} ${size}`)
    .join(', ');
}

describe.concurrent('MariaDB Galera Cluster', { timeout: 240_000 }, () => {
  it('drops a node that is cut off from the primary component, and takes it back', async () => {
    const { exitCode, stdout, stderr } = await test(
      'cut',
      '--nemesis partition/one-node --fault-length 11s --time 16s',
    );
    expect(exitCode, stdout + stderr).toBe(0);
    const nodes = ['n1', 'n2', 'n3'].map((node) => componentsOf('cut', node));
    const count = (pattern: RegExp): number => nodes.filter((components) => pattern.test(components)).length;
    expect(count(/primary 3, minority 1, .*primary 3/), nodes.join('\n')).toBe(1);
    expect(count(/primary 3, primary 2, .*primary 3/), nodes.join('\n')).toBe(2);
  });

  it('serves stale reads with wsrep_sync_wait=0', { tags: 'long' }, async () => {
    // Many writers outrun the single thread that applies their changes on the other nodes.
    // Without --time, the run ends at the first violation, which takes longer on a slow machine.
    const load = '--workload set --concurrency 30 --rate 1000';
    const { exitCode, stdout, stderr } = await test('stale', `-o syncWait=0 --nemesis none ${load}`);
    expect(exitCode, stdout + stderr).toBe(1);
    expect(stderr).toMatch(/stale read/i);
  });
});
