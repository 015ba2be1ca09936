/** The thread of `Deputy`. */
import { workerData } from 'node:worker_threads';
import type { Endpoint } from '../control/endpoint.js';
import { isNamedByNodes } from './ask-members.js';
import { waitingAt, type DeputyData, type DeputyNews, type DeputyReport } from './deputy.js';
import { KernelFence, type Attempt } from './kernel-fence.js';
import { fencedListeners } from './listeners.js';
import { Permissions } from './permissions.js';
import { addressText, isAddress, isProbe } from './places.js';
import { ruleOnAttempt } from './rule.js';

const { channel, port, ready } = workerData as DeputyData;
let permissions = new Permissions();
let seeds: readonly Endpoint[] = [];
const vouched = new Permissions();

function learn(news: DeputyNews): void {
  if ('vouched' in news)
    return vouched.add(news.vouched.map((one) => (isAddress(one) ? addressText(one.host, one.port) : one.path)));
  permissions = new Permissions(news.entries);
  seeds = news.seeds;
  if (news.isOtherReach) fence.forget();
  for (const inode of news.listeners) fencedListeners.add(inode);
}

async function permit(attempt: Attempt): Promise<boolean> {
  if (attempt.kind === 'unreadable' || attempt.kind === 'file') return false;
  if (attempt.kind === '32-bit') {
    port.postMessage(attempt satisfies DeputyReport);
    return false;
  }
  for (const news of waitingAt<DeputyNews>(port)) learn(news);
  if (attempt.kind !== 'listen' && vouched.cover(attempt)) return true;
  const ruling = await ruleOnAttempt(attempt, permissions);
  if (ruling === 'foreign' && attempt.kind === 'tcp' && (await isNamedByNodes(attempt, seeds))) return true;
  if (attempt.kind === 'listen' || (ruling === 'foreign' && !isProbe(attempt)))
    port.postMessage(attempt satisfies DeputyReport);
  return ruling === 'allowed';
}

using fence = new KernelFence(permit, channel);
port.on('message', learn);
Atomics.store(ready, 0, 1);
Atomics.notify(ready, 0);
await new Promise((resolve) => port.once('close', resolve));
