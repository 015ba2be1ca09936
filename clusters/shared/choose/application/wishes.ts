/** Finds the services that the test file of an application names, and refuses those that cannot play their part. */
import type { Deployment } from '../../../../src/internal.js';
import { productOf, startsAsUsual } from '../candidate.js';
import { namesOf, type Group } from '../kinds.js';
import { refusal } from '../refusal.js';

export interface Wishes {
  /** The services that get the requests, unless a request names another. */
  readonly asked: Group;
  /** The application's services that requests name with `api.at`. */
  readonly addressed: Group;
  /** The services that stand in for those of other companies. */
  readonly outside: Group;
}

/** Throws a usage error if a service does not exist, or cannot get the requests. */
export function checkedWishes(all: Group, deployment: Deployment): Wishes {
  refuseUnknown(all, deployment);
  const wishes = wishesAmong(all, deployment);
  const database = wishes.asked.find((service) => service.runsDatabase || startsAsUsual(service));
  if (database !== undefined)
    throw refusal(
      `${database.name} runs ${productOf(database)}, so it cannot answer the requests of the tests`,
      'Name the service that answers HTTP. Faults hit its databases too.',
    );
  const mock = wishes.asked.find((service) => wishes.outside.includes(service));
  if (mock !== undefined)
    throw refusal(
      `${mock.name} is an outside service, so it cannot get the requests of the tests`,
      `Name the application's own service instead. A test reaches ${mock.name} with api.at('${mock.name}').`,
    );
  return wishes;
}

function wishesAmong(all: Group, { service = [], addressed = [], outside = {} }: Deployment): Wishes {
  const called = (names: readonly string[]): Group => all.filter(({ name }) => names.includes(name));
  const own = addressed.filter((name) => !Object.hasOwn(outside, name));
  return { asked: called(service), addressed: called(own), outside: called(Object.keys(outside)) };
}

function refuseUnknown(all: Group, deployment: Deployment): void {
  const isUnknown = (name: string): boolean => !namesOf(all).includes(name);
  const front = deployment.service?.find(isUnknown);
  if (front !== undefined)
    throw refusal(`the requests cannot go to "${front}", because there is no such service`, listOf(all, deployment));
  const mock = Object.keys(deployment.outside ?? {}).find(isUnknown);
  if (mock !== undefined)
    throw refusal(`the test file names "${mock}" in outside, but there is no such service`, listOf(all, deployment));
}

function listOf(all: Group, { kube }: Deployment): string {
  const names = namesOf(all).join(', ');
  if (kube === undefined) return `The services are ${names}. One that is in a profile needs COMPOSE_PROFILES.`;
  return `--kube selects the pods of ${names}. Give it a label selector that also matches the missing service.`;
}
