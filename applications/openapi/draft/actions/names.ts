/** Names tests after their resources, and actions after what their requests do. */
import type { Field, Resource } from '../guess/scope.js';
import { endsInParameter, hasMethod, literalsOf, type Route, type Segment, wordOf } from '../routes.js';
import { camelCase, isPlural, singularWords } from '../words.js';

/** The name of a variable may have a suffix, as in `classItem`. The name of a test needs none. */
export function titleOf({ name, parent, item, producer }: Resource): string {
  return parent === undefined ? camelCase(...singularWords(wordOf(item ?? producer))) : name;
}

/** `rest` is the part of the route that says which part of the entity under test it changes. */
export function actionName(route: Route, rest: readonly Segment[], field?: Field): string {
  const words = literalsOf(rest);
  const last = words.at(-1);
  const single = [...words.slice(0, -1), ...singularWords(last ?? '')];
  const isDelete = hasMethod(route, 'DELETE');
  if (field !== undefined) return camelCase('set', ...single, field.name);
  if (last === undefined) return isDelete ? 'delete' : 'update';
  if (hasMethod(route, 'PATCH')) return camelCase('update', ...single);
  const isOfOne = endsInParameter(route) || (isDelete && route.operation.body !== undefined);
  if (isOfOne) return camelCase(isDelete ? 'remove' : 'add', ...single);
  if (isDelete) return camelCase(isPlural(last) ? 'clear' : 'remove', ...words);
  if (!isPlural(last)) return camelCase(last, ...words.slice(0, -1));
  return hasMethod(route, 'PUT') ? camelCase('replace', ...words) : camelCase('add', ...single);
}
