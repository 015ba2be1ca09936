import { readFilter, scrollToTimeline, setValue, writeFilter } from './controls.js';
import { NO_FILTER, type Filter } from './filter.js';
import { GROUPINGS } from './rows.js';
import type { View } from './view.js';

/** The URL is updated after the view has been unchanged for this long. */
const QUIET_MS = 400;
/** Two numbers of seconds: `1.2-3.4`. */
const TIME_RANGE = /^(\d+\.?\d*|\.\d+)-(\d+\.?\d*|\.\d+)$/;

/** What a URL fragment says about the view. */
interface Place {
  /** In microseconds. */
  readonly range: { readonly from: number; readonly to: number } | undefined;
  /** -1 if none is selected. */
  readonly operation: number;
  readonly filter: Filter;
  readonly grouping: View['grouping'] | undefined;
  readonly finding: View['finding'];
  readonly isUnfolded: boolean;
}

/**
 * Encodes the view as a URL fragment for sharing, such as `at=1.2-3.4&key=k3`. Times are in seconds. The default view
 * has an empty fragment.
 */
export function fragmentOf({
  from,
  to,
  run,
  filter,
  grouping,
  selected,
  finding,
  axis,
}: Pick<View, 'from' | 'to' | 'run' | 'filter' | 'grouping' | 'selected' | 'finding' | 'axis'>): string {
  const parts = new URLSearchParams();
  // Without a range, the page would open on its incident.
  if (from > 0 || to < run.end || run.incident !== undefined)
    parts.set('at', `${+(from / 1e6).toFixed(6)}-${+(to / 1e6).toFixed(6)}`);
  if (selected >= 0) parts.set('op', String(run.invoke[selected]));
  if (finding !== undefined) parts.set('finding', String(finding.number));
  if (finding !== undefined && axis.folds.length === 0) parts.set('fold', '0');
  if (grouping !== 'client') parts.set('by', grouping);
  for (const [name, value] of Object.entries<string>({ ...filter })) if (value !== '') parts.set(name, value);
  return parts.toString();
}

/** Restores the view from a URL fragment. Returns false, and changes nothing, if the fragment describes no view. */
export function goTo(view: View, fragment: string): boolean {
  const place = placeOf(fragment, view);
  if (saysNothing(place)) return false;
  const { range, operation, filter, grouping, finding } = place;
  writeFilter(filter);
  view.setFilter(readFilter());
  if (grouping !== undefined) {
    setValue('group-by', grouping);
    view.setGrouping(grouping);
  }
  if (finding === undefined) view.leaveFinding();
  else view.showFinding(finding);
  if (range !== undefined && operation < 0) view.select(-1);
  showRange(view, place);
  if (operation >= 0) {
    if (range === undefined) view.reveal(operation);
    view.select(operation);
  }
  scrollToTimeline();
  return true;
}

function placeOf(fragment: string, { run }: View): Place {
  const parts = new URLSearchParams(fragment.replace(/^#/, ''));
  const [, from, to] = TIME_RANGE.exec(parts.get('at') ?? '') ?? [];
  const filterFields = Object.keys(NO_FILTER).map((name) => [name, parts.get(name) ?? '']);
  return {
    range: from === undefined ? undefined : { from: Number(from) * 1e6, to: Number(to) * 1e6 },
    operation: parts.has('op') ? run.invoke.indexOf(Number(parts.get('op'))) : -1,
    filter: Object.fromEntries(filterFields) as Filter,
    grouping: GROUPINGS.find((name) => name === parts.get('by')),
    finding: run.findings[Number(parts.get('finding')) - 1],
    isUnfolded: parts.get('fold') === '0',
  };
}

function saysNothing({ range, operation, filter, grouping, finding }: Place): boolean {
  const hasFilter = Object.values(filter).some((value) => value !== '');
  return range === undefined && operation < 0 && grouping === undefined && finding === undefined && !hasFilter;
}

/** `show` keeps the folds of a finding only if it is given the current axis. */
function showRange(view: View, { range, finding, isUnfolded }: Place): void {
  if (range !== undefined) view.show(range.from, range.to, view.axis);
  else if (finding !== undefined && isUnfolded) view.show(0, view.run.end);
  if (isUnfolded) view.show(view.from, view.to);
}

/** Keeps the URL in sync with the view. */
export function keepAddress(view: View): void {
  let waiting = 0;
  let last = fragmentOf(view);
  view.onChange(() => {
    const fragment = fragmentOf(view);
    if (fragment === last) return;
    last = fragment;
    window.clearTimeout(waiting);
    waiting = window.setTimeout(() => {
      try {
        history.replaceState(null, '', fragment === '' ? ' ' : `#${fragment}`);
      } catch {
        // Some file viewers do not allow the URL to change.
      }
    }, QUIET_MS);
  });
}
