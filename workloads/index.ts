/** The built-in workloads. */
import type { Workload } from '../src/index.js';
import { appendWorkload } from './append/index.js';
import { consensusWorkload } from './consensus/index.js';
import { counterWorkload } from './counter/index.js';
import { listAppendWorkload } from './list-append/index.js';
import { lockWorkload } from './lock/index.js';
import { queueWorkload } from './queue/index.js';
import { registerWorkload } from './register/index.js';
import { setWorkload } from './set/index.js';

/** Add new workloads at the end. */
export const WORKLOADS: readonly Workload[] = [
  registerWorkload,
  appendWorkload,
  counterWorkload,
  setWorkload,
  lockWorkload,
  consensusWorkload,
  queueWorkload,
  listAppendWorkload,
];
