/** Fills the parameters that a route has below the entity under test, as in `/issues/{id}/labels/{label}`. */
import type { Drafting } from '../drafting.js';
import { namesUser, referenceGuesses, targetOf, userGuesses } from '../guess/references.js';
import { restOf } from '../guess/requests.js';
import { isNameWord, isNumeric, unusedIds } from '../guess/scalars.js';
import type { Field, Resource } from '../guess/scope.js';
import { slotsOf } from '../guess/slots.js';
import { isEmailField } from '../risks.js';
import { hasMethod, openParameters, type Route, wordOf } from '../routes.js';
import { singularWords, wordsOf } from '../words.js';

/** Each is an entity of the draft, the current user, or a name that nothing has yet. */
export function parameterFields({ knowledge, routes }: Drafting, route: Route, within: Resource): readonly Field[] {
  const parameters = openParameters(route, restOf(route, within));
  return parameters.map(({ name, schema, collection, isLast }): Field => {
    const field = { in: 'path', at: [name], name, isRequired: true } as const;
    // `other` keeps a route such as `/tasks/{id}/tasks/{child}` from naming the same task twice.
    const names = [name, collection].map((word) => `other ${word}`);
    const [target] = names.flatMap((word) => targetOf(word, { knowledge, within }, false) ?? []);
    if (target !== undefined && parameters.length === 1)
      return { ...field, kind: 'reference', guesses: referenceGuesses(`other ${target.noun}`, schema, target) };
    if (isLast && (namesUser(name) || namesUser(collection)) && !editsAccount(route))
      return { ...field, kind: 'user', guesses: userGuesses(name, schema, knowledge.user) };
    const isCreatable = routes.some((other) => other.shape === route.shape && hasMethod(other, 'PUT', 'POST'));
    const guesses = isLast && isCreatable && !isNumeric(schema) ? unusedIds(schema).slice(0, 1) : [];
    return { ...field, kind: 'name', guesses };
  });
}

/** `PUT /teams/{id}/members/{user}` adds a member. With a name in its body, it might rename the user instead. */
function editsAccount(route: Route): boolean {
  const slots = slotsOf(route.operation, '');
  const isPersonal = slots.some(({ name, schema }) => isNameWord(wordsOf(name).at(-1)) || isEmailField(name, schema));
  return hasMethod(route, 'PATCH') || isPersonal || singularWords(wordOf(route)).at(-1) === 'user';
}
