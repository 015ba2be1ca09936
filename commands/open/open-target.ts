/** How a command gets its target: from options, or from a stored plan. */
import { applicationIn } from '../../applications/entries/open.js';
import type { Layout } from '../../src/control/deployment.js';
import { useTimeoutFactor } from '../../src/time/timeout-factor.js';
import type { TargetSource } from '../../targets/outline.js';
import { confirmNodes, TargetResolver, type ResolverHooks } from '../../targets/resolve.js';
import { targetOf } from '../../targets/target.js';
import { loadClient, type NamedCode, type UserCode } from '../../targets/user-code.js';
import type { Target } from '../../runner/run/target.js';
import type { CliContext } from '../../runner/shared/context.js';
import { unlessStalled } from '../../runner/shared/stalls/stalls.js';
import type { StoredPlan } from '../../runner/store/schema.js';

/** Returns a function that opens the target of some options. It finds out what a deployment is, and may start it. */
export function targetResolver(context: CliContext, hooks: ResolverHooks = {}): TargetResolver['resolve'] {
  const resolver = new TargetResolver(context, loadUserCode, hooks);
  return (options) => unlessStalled(() => resolver.resolve(options));
}

/** Opens a target about which nothing has to be found out, such as that of a plan. It contacts no node. */
export async function openTarget(source: TargetSource): Promise<Target> {
  return targetOf(source, await loadUserCode(source));
}

/** Opens the target of a stored run for another run. `layout` has the nodes of its deployment, if it has one. */
export async function reopenTarget(
  plan: StoredPlan,
  context: CliContext,
  yesHarmIt?: boolean,
): Promise<{ readonly target: Target; readonly layout: Layout | undefined }> {
  useTimeoutFactor(plan.timeoutFactor);
  const code = await loadUserCode(plan);
  const layout = await confirmNodes(plan, code, context, yesHarmIt);
  return { target: targetOf(plan, code), layout };
}

/** Loads the test file of `--app` or the file of `--client`. Returns undefined if there is neither. */
export async function loadUserCode(named: NamedCode): Promise<UserCode | undefined> {
  return (await applicationIn(named)) ?? loadClient(named.client);
}
