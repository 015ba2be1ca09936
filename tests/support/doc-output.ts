/** A line of output, together with the indented and blank lines that follow it. */
interface Entry {
  /** The line's first word, such as `found` or `✗`. UNKNOWN counts as VALID, because a short run can be either. */
  readonly label: string;
  readonly text: string;
}

/** Lines that a run on real nodes may or may not print, depending on its timing. */
const OPTIONAL = ['warning', 'cause', 'why', 'data'];

const TIME_STAMP = /\d{8}T\d{6}\.\d{3}Z/g;
/** The `took` line and column of a suite's table. All other durations of a simulated run are virtual. */
const WALL_TIME = /(?<=^took +).*|[\d.]+ m?s(?= +results\/)/gm;

function entriesOf(output: string): readonly Entry[] {
  return (output.trimEnd() + '\n').split(/^(?= {0,2}\S)/m).map((text) => ({
    label: (/\S+/.exec(text)?.[0] ?? '').replace(/^\?$/, '✓'),
    text,
  }));
}

/**
 * Returns the part of the output that a page shows: from the first to the last line whose label is on the page. If the
 * run cannot be repeated exactly, optional lines are left out unless the page shows them.
 */
export function excerpt(output: string, shown: string, isExact: boolean): string {
  const labels = labelsOf(shown);
  const entries = entriesOf(output).filter(
    ({ label }) => isExact || labels.includes(label) || !OPTIONAL.includes(label),
  );
  const first = entries.findIndex(({ label }) => labels.includes(label));
  const last = entries.findLastIndex(({ label }) => labels.includes(label));
  const part = entries.slice(Math.max(0, first), last === -1 ? undefined : last + 1);
  const text = part.map((entry) => entry.text).join('');
  return `${text.trimEnd()}\n`;
}

export function labelsOf(output: string): readonly string[] {
  return entriesOf(output).map(({ label }) => label);
}

/** Masks what differs between two runs with the same seed: time stamps, wall time and so the width of columns. */
export function masked(output: string): string {
  return output
    .replace(TIME_STAMP, 'TIME')
    .replace(WALL_TIME, 'TIME')
    .replace(/(?<=\S) {2,}/g, '  ');
}
