// @module-tag long
import { spawnSync } from 'node:child_process';
import { describe, it } from 'vitest';
import { namespaces } from '../../clusters/local/namespaces/enclosure.js';
import { EXIT } from '../../src/internal.js';
import { SYSTEMS } from '../../systems/index.js';
import { faultline, scratchFolder } from '../support/command.js';
import { repeatIfUnknown } from '../support/repeat.js';

const { folder } = scratchFolder();

describe.concurrent('with a single node', { timeout: 480_000 }, () => {
  it.for(SYSTEMS)(
    '$name starts and serves its clients',
    async ({ name, packages: [server] = [] }, { expect, skip }) => {
      const support = namespaces.support();
      if (!support.ok) skip(support.why);
      skip(server !== undefined && spawnSync('dpkg', ['--status', server]).status !== 0, `needs the package ${server}`);
      const argv = `--system ${name} --nodes 1 --nemesis none --call-timeout 60s`.split(' ');
      // Debian's etcd has a known bug, in which a watch misses a delete at the compacted revision.
      if (name === 'etcd') argv.push('--known', 'follower-skip');
      const ran = await repeatIfUnknown(1, (time) => faultline('test', ...argv, '--results', folder, '--time', time));
      expect(ran.exitCode, ran.stdout + ran.stderr).toBe(EXIT.valid);
    },
  );
});
