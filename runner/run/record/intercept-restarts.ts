import type { Node } from '../../../src/control/cluster.js';

/**
 * Passes each restart of a node through `intercept`. It changes the node in place, because clusters and adapters
 * recognize nodes by identity. Returns false if it cannot, as with a frozen node of a plug-in's cluster.
 */
export function interceptRestarts(node: Node, intercept: (restart: () => Promise<void>) => Promise<void>): boolean {
  const restart = node.restart.bind(node);
  const intercepted: Node['restart'] = (options) => intercept(() => restart(options));
  return Reflect.set(node, 'restart', intercepted);
}
