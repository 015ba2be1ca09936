import type { StoredFault } from './schema.js';

/** Whether a fault took effect and could have exposed a bug. */
export function counts({ effect, uncounted }: StoredFault): boolean {
  return effect?.observed === true && uncounted === undefined;
}
