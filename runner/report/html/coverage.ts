import { runnableCommand } from '../../shared/invocation.js';
import { capitalized, showCount } from '../../shared/text.js';
import type { StoredPlan, StoredResults } from '../../store/schema.js';
import { coverageOf } from '../coverage.js';
import { restCommand } from '../rounds.js';
import { html, type Markup } from './escape.js';
import { tableOf } from './parts.js';

/** What a valid run stands for: the faults that it has tested, beside those that it has not. */
export function coverageTables(plan: StoredPlan, results: StoredResults): Markup {
  const { tested, untested } = coverageOf(plan, results);
  const testedRows = tested.map(({ what, times }) => [capitalized(what), showCount(times)]);
  const untestedRows = untested.map(({ what, why }) => [capitalized(what), why]);
  const testedTable = tableOf('Tested faults', ['fault', 'times'], testedRows, 1);
  const untestedTable = tableOf('Untested faults', ['fault', 'why'], untestedRows);
  const rest = restCommand(plan, results);
  const toRest = rest && html`<p id="rest">To play the other sequences: <code>${runnableCommand(rest)}</code></p>`;
  return html`<div id="coverage"><div class="tested"><h2>Tested faults</h2>
    ${tested.length === 0 ? html`<p>No fault took effect.</p>` : testedTable}</div>
    ${untested.length > 0 && html`<div class="untested"><h2>Not tested</h2>${untestedTable}${toRest}</div>`}</div>`;
}
