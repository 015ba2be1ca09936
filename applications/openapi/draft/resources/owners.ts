/** Tells which resource an operation belongs to. */
import { hasTwoNumbers, isCounted } from '../guess/counted-ids.js';
import { isIdWord } from '../guess/references.js';
import type { Resource } from '../guess/scope.js';
import { isWithin, parametersOf, type Route } from '../routes.js';
import { wordsOf } from '../words.js';

/** The innermost of the resources that the route lies below. */
export function ownerOf(route: Route, resources: readonly Resource[]): Resource | undefined {
  const depthOf = ({ item }: Resource): number => item?.segments.length ?? 0;
  const outer = resources.filter(({ item }) => item !== undefined && isWithin(route, item));
  return outer.filter((resource) => !mayMistakeKey(route, resource)).sort((a, b) => depthOf(b) - depthOf(a))[0];
}

/** If `GET /tickets/{number}` takes one number and `DELETE /tickets/{id}` another, the first names a stranger there. */
function mayMistakeKey(route: Route, { item, sample, sampleKeys, noun }: Resource): boolean {
  const length = item?.segments.length ?? 0;
  const takesId = ({ segments }: Route): boolean =>
    isIdWord(wordsOf(parametersOf(segments.slice(0, length)).at(-1) ?? '').at(-1));
  return (
    item !== undefined &&
    takesId(item) !== takesId(route) &&
    isCounted(sampleKeys.at(-1)) &&
    hasTwoNumbers({ sample, noun })
  );
}
