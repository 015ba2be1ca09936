import type { Operation } from '../../../src/history/op.js';
import type { StoredAnomaly, StoredChecker, StoredResults } from '../../store/schema.js';
import { NS_PER_S } from '../../../src/time/clock.js';
import { MOST_KEYS, parseExplained } from '../explain/explained.js';
import { clip, plural, showValue } from '../../shared/text.js';
import { html, type Markup } from './escape.js';
import { operationsAt, outcomeOf, resultOf, type Operations } from './operations.js';
import { decisive, meanwhile, meanwhileWords, type Circumstances } from './meanwhile.js';
import type { PagesBeside } from './tables.js';
import { spaceTimeDiagram, type Shown } from './space-time.js';
import { checkerMark, link, mark, scrolling, section } from './parts.js';

/** So many anomalies get a table and a diagram, all but the first folded up; the others a line. */
const DETAILED = 20;
/**
 * So many operations of one anomaly are shown, with others of the same key up to so many in all, so that most diagrams
 * need no scrolling.
 */
const AT_FAULT = 24;
const IN_ALL = 9;
/** So many at most that were given up before the first of them began: they may still take effect. */
const GIVEN_UP = 2;

/** What findings are told by. */
interface Context extends Circumstances {
  readonly operations: Operations;
  /** The sentence on top of the page, which is not said again. */
  readonly headline: string;
  /** By key: where it is explained why no order is possible. */
  readonly explanations: ReadonlyMap<unknown, string>;
}

/** What every checker says; those with anomalies at length. */
export function findingsSection(
  results: StoredResults,
  operations: Operations,
  circumstances: Circumstances,
  { explanation, messages }: PagesBeside,
): Markup {
  const { checkers, headline } = results;
  const sent =
    messages !== undefined &&
    html`<p>${link(messages, 'Who sent what to whom')}:
      the messages around the findings, with leaders, faults and losses.</p>`;
  const worstFirst = [...checkers].sort((a, b) => rank(a) - rank(b));
  const firstNumber = numbers(checkers);
  const explanations = new Map(
    explanation === undefined
      ? []
      : parseExplained(results)
          .slice(0, MOST_KEYS)
          .map(({ key }, i) => [key, i === 0 ? explanation : `${explanation}#key=${i}`]),
  );
  const context = { ...circumstances, operations, headline, explanations };
  const blocks = worstFirst.map((checker) => checkerBlock(checker, firstNumber.get(checker.name) ?? 0, context));
  return section('findings', 'Findings', sent, blocks);
}

/** Number of each checker's first anomaly in the order of the page's data. */
function numbers(checkers: readonly StoredChecker[]): ReadonlyMap<string, number> {
  let next = 0;
  return new Map(
    checkers.map(({ name, anomalies }) => {
      const first = next;
      next += anomalies.length;
      return [name, first] as const;
    }),
  );
}

function rank({ valid }: StoredChecker): number {
  return valid === false ? 0 : valid === 'crash' ? 1 : valid === 'unknown' ? 2 : 3;
}

function checkerBlock(checker: StoredChecker, first: number, context: Context): Markup {
  const { name, judges, valid, summary, anomalies } = checker;
  const body = valid === true ? notes(anomalies) : detailed(anomalies, first, context);
  return html`<div class="checker"><h3>${checkerMark(valid)} ${name} <small>${judges}</small></h3>
    <p>${summary}</p>${body}</div>`;
}

/** What a checker that is content remarks is no finding. */
function notes(anomalies: readonly StoredAnomaly[]): Markup | undefined {
  if (anomalies.length === 0) return undefined;
  return html`<details class="note"><summary>${plural(anomalies.length, 'remark')}</summary>
    <ul>${anomalies.map(({ message }) => html`<li>${message}</li>`)}</ul></details>`;
}

function detailed(anomalies: readonly StoredAnomaly[], first: number, context: Context): Markup {
  const others = anomalies
    .slice(DETAILED)
    .map((anomaly, i) => html`<li>${title(anomaly)} ${jump(first + DETAILED + i)}<br>${anomaly.message}</li>`);
  return html`${anomalies.slice(0, DETAILED).map((anomaly, i) => anomalyBlock(anomaly, first + i, i === 0, context))}
    ${others.length > 0 && html`<details><summary>${others.length} more</summary><ul>${others}</ul></details>`}`;
}

function anomalyBlock(anomaly: StoredAnomaly, number: number, open: boolean, context: Context): Markup {
  const positions = operationsAt(context.operations, anomaly);
  const said = anomaly.message === context.headline ? undefined : html`<br>${anomaly.message}`;
  const why = context.explanations.get(anomaly.key);
  const explanation = why !== undefined && html` ${link(why, 'Why no order is possible')}, step by step`;
  return html`<details class="anomaly" id="anomaly-${number}" ${open && 'open'}>
    <summary>${title(anomaly)}${said}</summary>${evidence(anomaly, positions, context)}
    <p class="links">${positions.length > 0 && jump(number)}${explanation}</p></details>`;
}

/** The operations of an anomaly: what went on meanwhile, a table, and a picture. */
function evidence(anomaly: StoredAnomaly, positions: readonly number[], context: Context): Markup | undefined {
  const shown = chosen(positions, anomaly, context.operations);
  const culprit = decisive(positions.flatMap((position) => context.operations.list[position] ?? []));
  if (culprit === undefined) return undefined;
  const then = meanwhile(culprit, context);
  const cut = html`<p class="note">The first ${AT_FAULT} of ${positions.length} operations;
    all are in the timeline.</p>`;
  return html`${meanwhileWords(then)}${table(shown, culprit)}${positions.length > AT_FAULT && cut}
    ${spaceTimeDiagram(shown, then.faults)}
    <p class="note">Thick outline: named by the finding. Thin and pale: operations on the same key meanwhile.
      A bar open to the right: its outcome is unknown, it may take effect at any time after it began.</p>`;
}

function title({ kind, key }: StoredAnomaly): Markup {
  return html`<strong>${kind}</strong>${key === undefined ? undefined : html` on key <code>${key}</code>`}`;
}

function jump(number: number): Markup {
  return html`<button type="button" class="jump" data-anomaly="${number}">Show in timeline</button>`;
}

/**
 * The anomaly's operations, and those on the same key that ran meanwhile or may still have taken effect, in order of
 * invocation. Others that failed had no effect, and show nothing.
 */
function chosen(positions: readonly number[], anomaly: StoredAnomaly, { list }: Operations): readonly Shown[] {
  const named = positions.slice(0, AT_FAULT).flatMap((position) => list[position] ?? []);
  const from = Math.min(...named.map(({ invoke }) => invoke.index));
  const to = Math.max(...named.map(({ invoke, completion }) => completion?.index ?? invoke.index));
  const keys = new Set(anomaly.key === undefined ? named.map(({ invoke }) => invoke.key) : [anomaly.key]);
  const atFault = new Set(named);
  const others = list.filter(
    (operation) =>
      !atFault.has(operation) &&
      outcomeOf(operation) !== 'fail' &&
      keys.has(operation.invoke.key) &&
      operation.invoke.index < to,
  );
  const meanwhile = others.filter((operation) => (operation.completion?.index ?? operation.invoke.index) > from);
  const givenUp = others
    .filter((operation) => (operation.completion?.index ?? operation.invoke.index) <= from && mayStillAct(operation))
    .slice(-GIVEN_UP);
  const near = meanwhile
    .map((operation) => ({ operation, distance: distance(operation, named) }))
    .sort((a, b) => a.distance - b.distance)
    .slice(0, Math.max(2, IN_ALL - named.length - givenUp.length));
  const around = [...givenUp, ...near.map(({ operation }) => operation)];
  return [
    ...named.map((operation) => ({ operation, atFault: true })),
    ...around.map((operation) => ({ operation, atFault: false })),
  ].sort((a, b) => a.operation.invoke.index - b.operation.invoke.index);
}

/** An unknown outcome can come true later, but for a read's, which changes nothing. */
function mayStillAct(operation: Operation): boolean {
  const outcome = outcomeOf(operation);
  return (outcome === 'unknown' || outcome === 'open') && operation.invoke.f !== 'read';
}

/** How far an operation is from the nearest of some, in events. */
function distance({ invoke, completion }: Operation, others: readonly Operation[]): number {
  return Math.min(
    ...others.map((other) =>
      Math.min(
        Math.abs(invoke.index - other.invoke.index),
        Math.abs((completion?.index ?? invoke.index) - (other.completion?.index ?? other.invoke.index)),
      ),
    ),
  );
}

function table(shown: readonly Shown[], culprit: Operation): Markup {
  const rows = shown.filter(({ atFault }) => atFault).map(({ operation }) => row(operation, operation === culprit));
  const head = html`<tr><th>operation</th><th>result</th><th>node</th><th class="n">began</th><th class="n">ended</th>
    <th>outcome</th><th>process</th><th>events</th></tr>`;
  return scrolling('Operations of the finding', html`<table><thead>${head}</thead><tbody>${rows}</tbody></table>`);
}

function row(operation: Operation, isCulprit: boolean): Markup {
  const { invoke, completion } = operation;
  const argument = invoke.value === null ? '' : ` ${showValue(invoke.value, 80)}`;
  return html`<tr class="${isCulprit && 'culprit'}"><td><code>${invoke.f}${argument}</code></td>
    <td><code>${clip(resultOf(operation, 200), 200)}</code></td><td>${completion?.node ?? invoke.node}</td>
    <td class="n">${seconds(invoke.time)}</td><td class="n">${completion ? seconds(completion.time) : 'never'}</td>
    <td>${mark(outcomeOf(operation))}</td><td>${invoke.process}</td>
    <td>#${invoke.index}${completion && ` – #${completion.index}`}</td></tr>`;
}

function seconds(ns: number): string {
  return `${(ns / NS_PER_S).toFixed(4)} s`;
}
