import { setTimeout as sleep } from 'node:timers/promises';
import { Worker } from 'bullmq';
import { relayOutbox, ship } from './features/orders.js';
import { redis } from './redis.js';

// If a worker dies during a job, BullMQ runs the job again, but by default only once.
const worker = new Worker('shipping', (job) => ship(job.data), {
  connection: redis,
  concurrency: 8,
  maxStalledCount: 100,
});
worker.on('error', (error) => console.error(`worker: ${error.message}`));

while (true) {
  await relayOutbox().catch((error) => console.error(`outbox: ${error.message}`));
  await sleep(200);
}
