/** Time axes in minutes and hours. This file also runs in browsers. */

/** An axis of more seconds than this is labeled in minutes and hours. */
export const MOST_SECONDS = 1200;

const STEPS = [1, 2, 5, 10, 15, 30, 60, 120, 180, 360, 720].map((minutes) => minutes * 60);
const DAY = 24 * 3600;

/** The shortest round step of at least this many seconds, in seconds. */
export function clockStep(least: number): number {
  return STEPS.find((step) => step >= least) ?? Math.ceil(least / DAY) * DAY;
}

/** Seconds, to the nearest minute: `45 min`, `2 h`, `2 h 30 min`. */
export function showClock(seconds: number): string {
  const minutes = Math.round(seconds / 60);
  if (minutes === 0) return '0';
  const hours = Math.floor(minutes / 60);
  if (hours === 0) return `${minutes} min`;
  return minutes % 60 === 0 ? `${hours} h` : `${hours} h ${minutes % 60} min`;
}
