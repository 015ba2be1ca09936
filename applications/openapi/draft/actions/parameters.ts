/** Fills the parameters that a route has below the entity under test, as in `/issues/{id}/labels/{label}`. */
import type { Drafting } from '../drafting.js';
import { namesUser, referenceGuesses, resourceNamedBy, userGuesses } from '../guess/references.js';
import { restOf } from '../guess/requests.js';
import { isNumeric, unusedIds } from '../guess/scalars.js';
import type { Field, Resource } from '../guess/scope.js';
import { hasMethod, type OpenParameter, openParameters, type Route } from '../routes.js';

/** Each is an entity of the draft, the current user, or a name that nothing has yet. */
export function parameterFields(drafting: Drafting, route: Route, within: Resource): readonly Field[] {
  const parameters = openParameters(route, restOf(route, within));
  return parameters.map((parameter): Field => {
    const { name } = parameter;
    const reference = parameters.length === 1 ? referenceIn(parameter, drafting, within) : undefined;
    const { kind, guesses } = reference ?? userOrName(parameter, drafting, route);
    return { in: 'path', at: [name], name, isRequired: true, kind, guesses };
  });
}

type Guessed = Pick<Field, 'kind' | 'guesses'>;

function referenceIn(parameter: OpenParameter, { knowledge }: Drafting, within: Resource): Guessed | undefined {
  const { name, schema, collection } = parameter;
  const around = { knowledge, within };
  // `other` keeps a route such as `/tasks/{id}/tasks/{child}` from naming the same task twice.
  const otherNamedBy = (word: string) => resourceNamedBy(`other ${word}`, around, false);
  const target = otherNamedBy(name) ?? otherNamedBy(collection);
  if (target === undefined) return undefined;
  return { kind: 'reference', guesses: referenceGuesses(`other ${target.noun}`, schema, target) };
}

function userOrName(parameter: OpenParameter, { knowledge, routes }: Drafting, route: Route): Guessed {
  const { name, schema, collection, isLast } = parameter;
  if (isLast && (namesUser(name) || namesUser(collection)))
    return { kind: 'user', guesses: userGuesses(name, schema, knowledge.user) };
  const isCreatable = routes.some((other) => other.shape === route.shape && hasMethod(other, 'PUT', 'POST'));
  return { kind: 'name', guesses: isLast && isCreatable && !isNumeric(schema) ? unusedIds(schema).slice(0, 1) : [] };
}
