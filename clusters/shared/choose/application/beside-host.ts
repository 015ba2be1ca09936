/** Chooses the nodes of a project whose application runs on the host, where `--start` starts it. */
import { andList, type Deployment } from '../../../../src/internal.js';
import { namesOf, type Classified, type Group } from '../kinds.js';
import type { Mentions } from '../mentions.js';
import { nodeOf, type Choice, type NodeService } from '../nodes.js';
import { portOf } from '../ports.js';
import { refusal } from '../refusal.js';
import { Application } from './application.js';
import { isPool, whyDataIsAtRisk } from './data.js';
import { NeverKilled } from './never-killed.js';
import { usesDatabase } from './parts.js';
import { checkedWishes } from './wishes.js';

/** Nothing in the project shows which services the application uses, so all that it may use are nodes. */
export function chooseBesideHost(all: Group, mentions: Mentions, deployment: Deployment): Choice {
  const application = new Application(all, checkedWishes(all, { ...deployment, service: [] }), mentions);
  refuseOwnServer(application, deployment);
  const members = all.filter((service) =>
    application.is(service, 'dependency', 'unknown', 'worker', 'server', 'outside'),
  );
  if (members.length === 0)
    throw refusal('the compose file has no service that the application could use', 'Use --at instead of --compose.');
  const neverKilled = new NeverKilled(application, deployment, (service) => doubtAboutKill(service, application));
  const nodes = members.map((service): NodeService => {
    const reason = neverKilled.reasonFor(service);
    const isStateless = reason === undefined && (application.is(service, 'worker') || isPool(service));
    const isOutside = application.is(service, 'outside');
    const port = isOutside
      ? deployment.outside?.[service.name]
      : portOf(service, [service], deployment.databases ?? []);
    return {
      ...nodeOf(service, false, port ?? 0),
      tier: service.name,
      ...(isStateless && { isStateless }),
      ...(isOutside && { isOutside }),
      ...(reason !== undefined && { whyNotStopped: `${service.name} is never killed (${reason})` }),
    };
  });
  const lines = [`Also under test: ${namesOf(members).join(', ')}`, ...neverKilled.linesAbout(members)];
  return { nodes, lines };
}

/** A program of another maker that uses no database, such as a converter of documents, is a helper. */
function refuseOwnServer(application: Application, { alsoStart = [] }: Deployment): void {
  const { all } = application;
  const isOwn = (service: Classified): boolean =>
    service.name === 'app' || service.isBuilt === true || usesDatabase(service, all);
  const servers = namesOf(all.filter((service) => application.is(service, 'server') && isOwn(service)));
  const names = servers.filter((name) => !alsoStart.includes(name));
  if (names.length === 0) return;
  const list = `[${names.map((name) => `'${name}'`).join(', ')}]`;
  throw refusal(
    `--start runs the application on this machine, but the compose file already has it as ${andList(names)}`,
    `Remove --start to test that. To replace it, add to the test file: export const leaveOut = ${list};\n  ` +
      'If the application only calls it, name it in alsoStart instead.',
  );
}

function doubtAboutKill(service: Classified, application: Application): string | undefined {
  if (application.is(service, 'worker')) return undefined;
  return whyDataIsAtRisk(service, application.mentions.textOf(service.name), application.all);
}
