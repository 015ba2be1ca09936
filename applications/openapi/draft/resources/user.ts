/** Finds out whose credentials the requests have. */
import { fieldsKeyed, fieldsOf, HANDLES, ownIdsOf, recordPlace, valueAt } from '../data.js';
import type { Drafting } from '../drafting.js';
import { pathOf, requestTo } from '../guess/requests.js';
import { type CurrentUser, type Resource, SHARED } from '../guess/scope.js';
import { pick, type Step } from '../plan/plan.js';
import { Round } from '../plan/round.js';
import { isOk } from '../plan/server.js';
import { isPlainGet, type Route, wordOf } from '../routes.js';
import { keyOf } from '../words.js';

export const ME = 'me';
const USER_PATHS = ['me', 'user', 'whoami', 'myself', 'self', 'currentuser', 'current', 'profile', 'account'];
const OWNER = /^(owner|author|creator|createdby|user)$/;
const MAX_TRIES = 4;

export async function currentUser({ run }: Drafting, routes: readonly Route[]): Promise<CurrentUser | undefined> {
  for (const route of userRoutesIn(routes).slice(0, MAX_TRIES)) {
    const request = requestTo(route, pathOf(route, undefined));
    const response = await new Round(run).send(request);
    const at = recordPlace(response.body, 'user');
    const sample = valueAt(response.body, at);
    const step: Step = { kind: 'step', name: ME, isShared: true, value: request };
    if (isOk(response) && hasId(sample)) return { record: pick(step, at), sample };
  }
  return undefined;
}

/** The reads that may answer with the current user, the likeliest first. */
export function userRoutesIn(routes: readonly Route[]): readonly Route[] {
  const gets = routes.filter(isPlainGet);
  return USER_PATHS.flatMap((word) => gets.filter((route) => keyOf(wordOf(route)) === word)).filter(isAboutUser);
}

/** `/workspaces/current` is no user. */
function isAboutUser(route: Route): boolean {
  return keyOf(wordOf(route)) !== 'current' || /user/i.test(route.shape);
}

/** Without such an operation, the user is the owner of what the draft has created. */
export function ownerIn(resource: Resource): CurrentUser | undefined {
  const owner = Object.entries(fieldsOf(resource.sample)).find(
    ([name, part]) => OWNER.test(keyOf(name)) && hasId(part),
  );
  if (owner === undefined) return undefined;
  const [name, sample] = owner;
  return {
    sample,
    record: { kind: 'step', name: ME, isShared: true, value: pick(resource.entityIn(SHARED).record, [name]) },
  };
}

function hasId(record: unknown): boolean {
  return [...ownIdsOf(record, 'user'), ...fieldsKeyed(record, HANDLES)].length > 0;
}
