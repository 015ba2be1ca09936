/** Ephemeral containers have no memory of their own. They share the sum of the limits of their pod's containers. */
import { MEBIBYTE } from '../../src/internal.js';
import type { Pod } from './objects.js';
import type { Target } from './selection.js';

export const HELPER_MEMORY = "faultline's helpers take about 110 MB of the pod's memory";
const AMPLE_BYTES = 512 * MEBIBYTE;
/** A quantity such as `256Mi` or `1.5G`. */
const QUANTITY = /^([\d.]+)(?:([kKMGT])(i?))?$/;

export function memoryWarnings(targets: readonly Target[]): readonly string[] {
  const tight = targets.find(({ pod }) => limitOf(pod) < AMPLE_BYTES);
  if (tight === undefined) return [];
  const limit = `${Math.round(limitOf(tight.pod) / MEBIBYTE)} MiB`;
  return [
    `warning: ${tight.label} is limited to ${limit}, and ${HELPER_MEMORY}. The kernel may then kill the program.`,
  ];
}

function limitOf({ spec }: Pod): number {
  return spec.containers.reduce((sum, { resources }) => sum + bytesOf(resources?.limits?.memory), 0);
}

function bytesOf(quantity = ''): number {
  const [, number, unit, binary] = QUANTITY.exec(quantity) ?? [];
  if (number === undefined) return Infinity;
  const exponent = unit === undefined ? 0 : 'KMGT'.indexOf(unit.toUpperCase()) + 1;
  return Number(number) * (binary === 'i' ? 1024 : 1000) ** exponent;
}
