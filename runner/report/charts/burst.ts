/** High rates that fill more than this share of a chart are its subject, not a burst. */
const BURST_SHARE = 0.2;

/**
 * The highest rate that a throughput chart must have room for. After healing, clients read all keys as fast as they
 * can; that burst would flatten the rest, so it is left out. Each series has one rate per window, and healing begins in
 * window `healing`.
 */
export function topWithoutBurst(series: readonly (readonly number[])[], healing: number): number {
  const highest = (series[0] ?? []).map((_, n) => Math.max(...series.map((rates) => rates[n] ?? 0)));
  const before = Math.max(0, ...highest.filter((_, n) => n < healing));
  const isBurst = before > 0 && highest.filter((rate) => rate > before).length <= highest.length * BURST_SHARE;
  return Math.max(1, ...(isBurst ? [before] : highest));
}

/** The highest rate above `top` with its window, if any rate is off the scale. */
export function peakAbove(
  series: readonly (readonly number[])[],
  top: number,
): { readonly rate: number; readonly window: number } | undefined {
  const rate = Math.max(0, ...series.flat());
  return rate > top ? { rate, window: Math.max(...series.map((rates) => rates.indexOf(rate))) } : undefined;
}
