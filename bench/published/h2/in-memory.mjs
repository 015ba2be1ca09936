// This client tests single statements on a database of H2 in memory, where threads race without waiting for a disk.
import { serverCommand } from './h2.mjs';

export { cas, deleteKey, read, write } from './text-primary-key.mjs';

export const name = 'h2';
export const links = 'packets';
export const durable = false;

// The lock timeout must be shorter than faultline's timeout for a call.
const SETTINGS = ['DB_CLOSE_DELAY=-1', 'MVCC=TRUE', 'MULTI_THREADED=TRUE', 'LOCK_TIMEOUT=250'];

export const start = (node) => serverCommand(node, SETTINGS, 'mem:db');
