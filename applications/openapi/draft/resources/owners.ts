/** Tells which resource an operation belongs to. */
import type { Resource } from '../guess/scope.js';
import { isWithin, type Route } from '../routes.js';

/** The innermost of the resources that the route lies below. */
export function ownerOf(route: Route, resources: readonly Resource[]): Resource | undefined {
  const depthOf = ({ item }: Resource): number => item?.segments.length ?? 0;
  const outer = resources.filter(({ item }) => item !== undefined && isWithin(route, item));
  return outer.sort((a, b) => depthOf(b) - depthOf(a))[0];
}
