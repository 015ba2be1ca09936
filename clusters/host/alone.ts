/** `--start` without a copy. The application is the only node, and uses the databases that `mayReach` lists. */
import type { ClusterContext, ClusterParts, Deployment, Layout, ProvisionRequest } from '../../src/internal.js';
import { capabilitiesOf } from './capabilities.js';
import { placeholdersIn } from './environment.js';
import { Fence, isEnforced, permissionsOf } from './fence/fence.js';
import { describeFence } from './fence/messages.js';
import { runPreparations, startApplication } from './launch.js';
import { APP, HostNode } from './node.js';
import { describeStart, instanceOfApp, launchOf, portVariable, wishOf, type Wish } from './plan.js';
import { chooseSettings, describeChoice, wordsOf, type Choice } from './taps/choose.js';
import { startBehindProxy } from './taps/start.js';

export async function layoutAlone(deployment: Deployment): Promise<Layout> {
  const wish = await wishOf(deployment);
  const instance = instanceOfApp(deployment);
  const lines = [
    ...describeStart(wish, { ...portVariable(wish), ...deployment.startEnv }),
    ...describeFence(deployment, isEnforced(deployment)),
    ...(deployment.tapsStatements === true ? describeChoice(choiceOf(wish, deployment)) : []),
    ...(instance.whyNotStopped === undefined ? [] : [`Never killed: ${APP} (it is in neverKill)`]),
    ...warningsAboutCopy(deployment),
  ];
  return { name: APP, instances: [instance], lines, startMs: wish.startMs };
}

/** The proxy belongs to the run, so it must not lead to a database that the application itself may not reach. */
function choiceOf(wish: Wish, deployment: Deployment): Choice {
  const choice = chooseSettings(wish, deployment.startEnv);
  if (!isEnforced(deployment)) return choice;
  const permissions = permissionsOf(deployment, wish.folder);
  const { listed = [], unlisted = [] } = Object.groupBy(choice.candidates, ({ address }) =>
    permissions.cover({ kind: 'tcp', ...address }) ? 'listed' : 'unlisted',
  );
  const reasons = unlisted.map(
    ({ setting, address }) => `${setting.name} names ${wordsOf(address)}, which is not in mayReach`,
  );
  return { candidates: listed, obstacles: [...choice.obstacles, ...reasons] };
}

/** The test file may also serve `--compose`, so what needs a copy is no mistake. */
function warningsAboutCopy({ prepare = [], startEnv = {} }: Deployment): readonly string[] {
  const services = new Set(prepare.flatMap(({ service }) => service ?? []));
  const skipped = [...services].map((name) => `prepare is skipped for ${name}, because only --compose has services`);
  const unfilled = Object.entries(startEnv).flatMap(([name, value]) =>
    placeholdersIn(name, value).map(
      (text) => `${name} of startEnv keeps ${text} as text, because only --compose has a port for it`,
    ),
  );
  return [...skipped, ...unfilled].map((text) => `warning: ${text}.`);
}

export async function provisionAlone(request: ProvisionRequest, context: ClusterContext): Promise<ClusterParts> {
  const { deployment = {} } = request;
  const wish = await wishOf(deployment);
  const instance = instanceOfApp(deployment);
  const node = await HostNode.create(instance, request, context);
  const fence = await Fence.open({ node, deployment, project: { ...wish, doors: [] } }, context);
  const launch = await launchOf(wish, { ...portVariable(wish), ...deployment.startEnv }, fence);
  await fence.guard(() => runPreparations(node, launch, request));
  const parts = {
    nodes: [node],
    capabilities: capabilitiesOf([instance]),
    copyCheck: {
      guard: (trial: () => Promise<void>) => fence.guard(trial),
      refuseBreach: async () => fence.refuseBreach(),
    },
    warnings: () => [...node.warnings(), ...fence.warnings()],
  };
  if (request.tapsStatements !== true) {
    await fence.guard(() => startApplication(node, launch, request));
    return { ...parts, isFresh: true };
  }
  const choice = choiceOf(wish, deployment);
  const statements = await fence.guard(() => startBehindProxy(node, launch, choice, request, context));
  return { ...parts, isFresh: true, statements };
}
