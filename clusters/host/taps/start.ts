/** Starts an application without a copy behind the proxy for statements, or else without it. */
import {
  FaultlineError,
  type ClusterContext,
  type ProvisionRequest,
  type StatementTap,
} from '../../../src/internal.js';
import { StatementProxy } from '../../shared/statements/proxy.js';
import { startApplication } from '../launch.js';
import { APP, type HostNode } from '../node.js';
import type { Launch } from '../plan.js';
import type { Choice } from './choose.js';
import { openDetour } from './detour.js';

export async function startBehindProxy(
  node: HostNode,
  launch: Launch,
  choice: Choice,
  request: ProvisionRequest,
  context: ClusterContext,
): Promise<StatementTap> {
  const proxy = new StatementProxy();
  context.defer('collect', () => proxy[Symbol.asyncDispose]());
  const { command, obstacles } = await openDetour(proxy, choice, launch.start);
  const tapWith = (...more: readonly string[]): StatementTap => ({
    obstacles: async () => [...more, ...obstacles, ...(await proxy.obstacles())],
    watch: (gate) => proxy.watch(gate),
  });
  try {
    await startApplication(node, { ...launch, start: command ?? launch.start }, request);
    return tapWith();
  } catch (error) {
    const mayBeProxy = command !== undefined && error instanceof FaultlineError && (await isSuspect(proxy, node));
    if (!mayBeProxy || request.signal.aborted) throw error;
  }
  request.log(`${APP} did not start behind the proxy, so it is started again with its own settings`);
  await node.signal('SIGKILL');
  await startApplication(node, launch, request);
  return tapWith(`${APP} started only without the proxy`);
}

/** A command that has exited is quickly tried again. One that stayed silent would take its whole time once more. */
async function isSuspect(proxy: StatementTap, node: HostNode): Promise<boolean> {
  return (await node.lastEnd()) !== undefined || (await proxy.obstacles()).length > 0;
}
