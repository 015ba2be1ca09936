import type { Node } from '../../src/internal.js';
import { flag, isContainer, perNode } from '../deployed.js';
import { configOf, VALUE, valueAt } from './login.js';
import { monitoringAt, type Monitoring } from './status.js';

export const MONITORING_PORT = 8222;
/** A status lists all streams of the server, and is read several times a second. */
const MAX_STREAMS = 100;
const SETTING = new RegExp(String.raw`\b(?:http|http_port|monitor_port)"?${VALUE}`, 'i');

const portOf = perNode(async (node) => {
  const setting =
    (await flag(node, '-m', '--m', '--http_port', '-http_port')) ??
    valueAt(node, SETTING.exec(await configOf(node))?.[1]);
  return Number(/\d+$/.exec(setting)?.[0] ?? MONITORING_PORT);
});

/** Returns undefined unless the node is reached at its container's address. Elsewhere the port may be another's. */
export async function monitoringOf(node: Node, signal: AbortSignal): Promise<Monitoring | undefined> {
  const { host } = node.endpoint('client');
  if (!isContainer(node) || node.instance?.hosts().includes(host) !== true) return undefined;
  return monitoringAt({ host, port: await portOf(node) }, {}, signal);
}

/** Whether the monitoring port of the server with this ID is on, and can be polled at little cost. */
export async function canBePolled(node: Node, serverId: string, signal: AbortSignal): Promise<boolean> {
  const jsz = await (await monitoringOf(node, signal))?.('/jsz');
  return jsz?.['server_id'] === serverId && Number(jsz['streams'] ?? 0) <= MAX_STREAMS;
}
