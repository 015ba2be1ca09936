import type { Node } from '../../src/internal.js';
import { httpUrlOf } from '../deployed.js';
import type { Quota } from '../shared/quota.js';

/** Returns a member's metrics as text, or nothing if it does not answer. */
export function metricsAt(node: Node, signal: AbortSignal): Promise<string> {
  return fetch(`${httpUrlOf(node.endpoint('client'))}/metrics`, { signal })
    .then((response) => response.text())
    .catch(() => '');
}

/** One member above its quota raises an alarm, and the cluster then rejects writes until an operator disarms it. */
export const BACKEND_QUOTA: Quota = {
  setting: 'quota-backend-bytes',
  async usageAt(node, signal) {
    const metrics = await metricsAt(node, signal);
    const gauge = (name: string): number => Number(new RegExp(`^${name} (.+)`, 'm').exec(metrics)?.[1]);
    return { used: gauge('etcd_mvcc_db_total_size_in_bytes'), limit: gauge('etcd_server_quota_backend_bytes') };
  },
};
