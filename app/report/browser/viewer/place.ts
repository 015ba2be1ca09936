import { readFilter, scrollToTimeline, setValue, writeFilter } from './controls.js';
import { NO_FILTER, type Filter } from './filter.js';
import { GROUPINGS } from './rows.js';
import type { View } from './view.js';

/** The URL is updated after the view has been unchanged for this long. */
const QUIET_MS = 400;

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
  if (from > 0 || to < run.end) parts.set('at', `${+(from / 1e6).toFixed(6)}-${+(to / 1e6).toFixed(6)}`);
  if (selected >= 0) parts.set('op', String(run.invoke[selected]));
  if (finding !== undefined) parts.set('finding', String(finding.number));
  if (finding !== undefined && axis.folds.length === 0) parts.set('fold', '0');
  if (grouping !== 'client') parts.set('by', grouping);
  for (const [name, value] of Object.entries<string>({ ...filter })) if (value !== '') parts.set(name, value);
  return parts.toString();
}

/** Restores the view from a URL fragment. Returns false, and changes nothing, if the fragment describes no view. */
export function goTo(view: View, fragment: string): boolean {
  const parts = new URLSearchParams(fragment.replace(/^#/, ''));
  const [, from, to] = /^(\d+\.?\d*|\.\d+)-(\d+\.?\d*|\.\d+)$/.exec(parts.get('at') ?? '') ?? [];
  const operation = parts.has('op') ? view.run.invoke.indexOf(Number(parts.get('op'))) : -1;
  const filter: Filter = Object.fromEntries(
    Object.keys(NO_FILTER).map((name) => [name, parts.get(name) ?? '']),
  ) as unknown as Filter;
  const grouping = GROUPINGS.find((name) => name === parts.get('by'));
  const finding = view.run.findings[Number(parts.get('finding')) - 1];
  const said =
    finding !== undefined ||
    from !== undefined ||
    operation >= 0 ||
    grouping !== undefined ||
    Object.values(filter).some((value) => value !== '');
  if (!said) return false;
  writeFilter(filter);
  view.setFilter(readFilter());
  if (grouping !== undefined) {
    setValue('group-by', grouping);
    view.setGrouping(grouping);
  }
  if (finding === undefined) view.leaveFinding();
  else view.showFinding(finding);
  if (from !== undefined && to !== undefined) view.show(Number(from) * 1e6, Number(to) * 1e6, view.axis);
  else if (finding !== undefined && parts.get('fold') === '0') view.show(0, view.run.end);
  if (parts.get('fold') === '0') view.show(view.from, view.to);
  if (operation >= 0) {
    if (from === undefined) view.reveal(operation);
    view.select(operation);
  }
  scrollToTimeline();
  return true;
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
