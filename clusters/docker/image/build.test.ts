import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { followBuild, followTransfer } from './build.js';

it.each([
  { error: 'no space' },
  { errorDetail: { message: 'no space' } },
  { error: '', errorDetail: { message: 'no space' } },
])('fails a transfer and a build that end with %j', async (item) => {
  const output = (): Readable => Readable.from([JSON.stringify(item)]);
  await expect(followTransfer('pull-failed', 'pulling', output())).rejects.toThrow('pulling: no space');
  await expect(followBuild('image', output(), () => undefined)).rejects.toThrow('no space');
});
