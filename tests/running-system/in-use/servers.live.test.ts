/**
 * Compares real servers before and after faultline. tests/known-databases/minio.live.test.ts does the same for an
 * object store.
 */
import { beforeEach, describe, expect, it } from 'vitest';
import { EXIT } from '../../../src/internal.js';
import { eventually, HOST, isInstalled, launch } from './programs.js';
import { etcd, mariadb, mongodb, nats, postgres, POSTGRES_BIN, rabbitmq, redis, type ServerInUse } from './servers.js';

/** `other` has the flags of a second kind of run. */
const SERVERS = [
  { program: 'redis-server', start: redis, other: '--workload log', hasQuota: true },
  { program: 'etcd', start: etcd, other: '--workload lock', hasQuota: true },
  { program: 'nats-server', start: nats, other: '--workload queue', hasQuota: true },
  { program: `${POSTGRES_BIN}/postgres`, start: postgres, other: '--workload list-append --rate 100' },
  { program: 'mariadbd', start: mariadb, other: '--workload unique-ids', isSlow: true },
  { program: '/usr/lib/rabbitmq/bin/rabbitmq-server', start: rabbitmq, other: '--rate 50', isSlow: true },
  { program: 'mongos', start: mongodb, other: '--nemesis admin', isSlow: true },
];

const launchAt = ({ port, env }: ServerInUse, command: string) => launch(`${command} --at ${HOST}:${port}`, env);

async function expectExit(code: number, ended: ReturnType<typeof launch>['ended']): Promise<string> {
  const { exitCode, text } = await ended;
  expect(exitCode, text).toBe(code);
  return text;
}

describe.each(SERVERS)(
  "$program with a user's data",
  { timeout: 600_000 },
  ({ program, start, other, hasQuota, isSlow }) => {
    beforeEach(async ({ skip }) => skip(!(await isInstalled(program)), `there is no ${program}`));

    it('is unchanged after two runs at once, one of them cut short', { tags: isSlow ? ['long'] : [] }, async () => {
      const server = await start();
      const before = await server.state();
      const endless = launchAt(server, `test --time 10m ${other}`);
      await eventually(async () => expect(await server.state()).not.toEqual(before));
      await expectExit(EXIT.valid, launchAt(server, `test --time ${isSlow ? 10 : 2}s`).ended);
      await expectExit(EXIT.interrupted, endless.interrupt());
      expect(await server.state()).toEqual(before);
    });

    it('is unchanged after plan, doctor and a run that is cut short at once', { tags: 'long' }, async () => {
      const server = await start();
      const before = await server.state();
      for (const command of ['plan', 'doctor'])
        expect(await expectExit(EXIT.valid, launchAt(server, command).ended)).toMatch(/ writes .*faultline[-_]/);
      expect(await server.state()).toEqual(before);
      const run = launchAt(server, 'test --time 10m');
      await eventually(async () => expect(await server.state()).not.toEqual(before));
      await expectExit(EXIT.interrupted, run.interrupt());
      expect(await server.state()).toEqual(before);
    });

    if (hasQuota) {
      it('is not filled to its quota', { tags: 'long' }, async () => {
        const server = await start();
        const before = await server.state();
        const run = launchAt(server, 'test --time 10m');
        await eventually(async () => expect(await server.state()).not.toEqual(before));
        await server.fill?.();
        expect(await expectExit(EXIT.usage, run.ended)).toContain('reject your writes');
        expect(await expectExit(EXIT.usage, launchAt(server, 'test').ended)).toContain('reject your writes');
      });
    }
  },
);
