/** Fills the parameters that a route has below the entity under test, as in `/issues/{id}/labels/{label}`. */
import type { Drafting } from '../drafting.js';
import { hasTwoNumbers } from '../guess/counted-ids.js';
import { isIdWord, isTiedTo, namesUser, referenceGuesses, resourceNamedBy, userGuesses } from '../guess/references.js';
import { restOf } from '../guess/requests.js';
import { admitted } from '../guess/safety.js';
import { isNameWord, isNumeric, unusedIds } from '../guess/scalars.js';
import type { Field, Resource } from '../guess/scope.js';
import { slotsOf } from '../guess/slots.js';
import { isEmailField } from '../risks.js';
import { hasMethod, type OpenParameter, openParameters, type Route, wordOf } from '../routes.js';
import { singularWords, wordsOf } from '../words.js';

/** Each is an entity of the draft, the current user, or a name that nothing has yet. */
export function parameterFields(drafting: Drafting, route: Route, within: Resource): readonly Field[] {
  const parameters = openParameters(route, restOf(route, within));
  return parameters.map((parameter): Field => {
    const { name } = parameter;
    const reference = parameters.length === 1 ? referenceIn(parameter, drafting, within) : undefined;
    const { kind, guesses } = reference ?? userOrName(parameter, drafting, route);
    const values = admitted(name, guesses, drafting.knowledge.permission);
    return { in: 'path', at: [name], name, isRequired: true, kind, ...values };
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
  const takesId = isIdWord(wordsOf(name).at(-1));
  const words = takesId ? [name, `${singularWords(collection).join(' ')} id`] : [name, collection];
  const isTied = (takesId || !hasTwoNumbers(target)) && words.some((each) => isTiedTo(target, each, around));
  return { kind: 'reference', guesses: referenceGuesses(`other ${target.noun}`, schema, target, isTied) };
}

function userOrName(parameter: OpenParameter, { knowledge, routes }: Drafting, route: Route): Guessed {
  const { name, schema, collection, isLast } = parameter;
  if (isLast && (namesUser(name) || namesUser(collection)) && !editsAccount(route))
    return { kind: 'user', guesses: userGuesses(name, schema, knowledge.user) };
  const isCreatable = routes.some((other) => other.shape === route.shape && hasMethod(other, 'PUT', 'POST'));
  return { kind: 'name', guesses: isLast && isCreatable && !isNumeric(schema) ? unusedIds(schema).slice(0, 1) : [] };
}

/** `PUT /teams/{id}/members/{user}` adds a member. With a name in its body, it might rename the user instead. */
function editsAccount(route: Route): boolean {
  const slots = slotsOf(route.operation, '');
  const isPersonal = slots.some(({ name, schema }) => isNameWord(wordsOf(name).at(-1)) || isEmailField(name, schema));
  return hasMethod(route, 'PATCH') || isPersonal || singularWords(wordOf(route)).at(-1) === 'user';
}
