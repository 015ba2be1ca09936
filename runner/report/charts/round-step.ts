/** The step of an axis: the smallest of 1, 2 or 5 times a power of ten that is at least `least`, up to rounding. */
export function roundStep(least: number): number {
  const power = 10 ** Math.floor(Math.log10(Math.max(1e-9, least)));
  return power * ([1, 2, 5].find((factor) => factor * power >= least * 0.999999) ?? 10);
}
