/** `--start` without a copy. The application is the only node, and uses whatever databases it is set up for. */
import type { ClusterContext, ClusterParts, Deployment, Layout, ProvisionRequest } from '../../src/index.js';
import { capabilitiesOf } from './capabilities.js';
import { placeholdersIn } from './environment.js';
import { Fence } from './fence/fence.js';
import { describeFence } from './fence/messages.js';
import { runPreparations, startApplication } from './launch.js';
import { APP, HostNode } from './node.js';
import { describeStart, instanceOfApp, launchOf, portVariable, wishOf } from './plan.js';
import { chooseSettings, describeChoice } from './taps/choose.js';
import { startBehindProxy } from './taps/start.js';

export async function layoutAlone(deployment: Deployment): Promise<Layout> {
  const wish = await wishOf(deployment);
  const instance = instanceOfApp(deployment);
  const lines = [
    ...describeStart(wish, { ...portVariable(wish), ...deployment.startEnv }),
    ...describeFence(deployment),
    ...(deployment.tapsStatements === true ? describeChoice(chooseSettings(wish, deployment.startEnv)) : []),
    ...(instance.whyNotStopped === undefined ? [] : [`Never killed: ${APP} (it is in neverKill)`]),
    ...warningsAboutCopy(deployment),
  ];
  return { name: APP, instances: [instance], lines, startMs: wish.startMs };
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
  const parts = { nodes: [node], capabilities: capabilitiesOf([instance]), warnings: () => node.warnings() };
  if (request.tapsStatements !== true) {
    await fence.guard(() => startApplication(node, launch, request));
    return { ...parts, isFresh: true };
  }
  const choice = chooseSettings(wish, deployment.startEnv);
  const statements = await fence.guard(() => startBehindProxy(node, launch, choice, request, context));
  return { ...parts, isFresh: true, statements };
}
