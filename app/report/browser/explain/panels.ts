import { clip } from '../../../shared/text.js';
import type { DrawnOperation, DrawnOrder } from '../../explain/page-data.js';
import { byId, classes, element, listen, required, type Content } from '../dom.js';
import { OUTCOME_WORDS, precedes, ranksOf, type View } from './view.js';

const PROMPT =
  'Point at an operation, or move to it with n and p: what is before and after it in real time, and what it excludes.';

/** Writes the heading, the checker's message with its first sentence set apart, and the notes on the diagram. */
export function writeSummary(view: View): void {
  const { key, model, message, hidden, timed } = view.data;
  byId('heading').textContent = `${key === '' ? 'Not' : `Key ${clip(key, 40)} is not`} linearizable as ${model}`;
  const cut = message.search(/[.:] (?=[A-Z])/);
  byId('sentence').replaceChildren(...linkEvents(view, cut < 0 ? message : message.slice(0, cut + 1)));
  byId('more').replaceChildren(...linkEvents(view, cut < 0 ? '' : message.slice(cut + 2)));
  const whose = key === '' ? 'of this object' : 'of this key';
  const omitted = hidden === 1 ? `1 operation ${whose} is` : `${hidden} operations ${whose} are`;
  byId('hidden').textContent =
    hidden === 0
      ? `All operations ${whose} are shown.`
      : `${omitted} not shown: whatever came of them, what is outlined is impossible.`;
  const scale = view.realTime ? '' : `Not to scale: ${seconds(view.timeNs(0))} – ${seconds(view.timeNs(-1))}.`;
  byId('axis-note').textContent = timed ? scale : 'No times are known.';
}

/** Turns `#3` and `#3–#7` into links to their operations. */
function linkEvents(view: View, text: string): readonly Content[] {
  const ids = new Map(view.data.operations.flatMap((op) => ranksOf(op).map((rank) => [view.eventName(rank), op.id])));
  return text.split(/(#\d+(?:–#\d+)?)/).map((part) => {
    const id = ids.get(part.replace(/–.*/, ''));
    return id === undefined ? part : operationLink(view, id, part);
  });
}

/** Writes the panel that steps through an order. */
export function writeSteps(view: View): void {
  const { order, stepCount } = view;
  const panel = byId('steps');
  const scrollTop = panel.querySelector('ol')?.scrollTop ?? 0;
  panel.replaceChildren(view.data.orders.length === 0 ? '' : orderMenu(view));
  if (order === undefined) return panel.append(...coreList(view));
  const when = element('span', { class: 'note' }, stepCount === 0 ? 'before step 1' : `state after step ${stepCount}`);
  const state = element('div', { class: 'now' }, when, code(order.steps[stepCount - 1]?.state ?? '–', 80));
  const items = order.steps.map((step, i) => stepItem(view, step, i + 1));
  const list = element('ol', { class: 'steps' }, ...items);
  panel.append(orderNote(view, order), stepControls(view, order.steps.length), state, list);
  if (stepCount === order.steps.length) panel.append(conclusion(view, order));
  list.scrollTop = scrollTop;
  const current = items[stepCount - 1];
  if (current === undefined) return;
  const top = current.offsetTop - list.offsetTop;
  if (top < list.scrollTop || top + current.offsetHeight > list.scrollTop + list.clientHeight)
    list.scrollTop = top - list.clientHeight / 2;
}

function orderMenu(view: View): HTMLElement {
  const leftOut = view.data.orders.filter(({ without }) => without >= 0).map(({ without }) => view.operation(without));
  const option = (value: number, text: string): HTMLElement =>
    element('option', { value, selected: value === view.order?.without }, text);
  const longest = option(-1, view.data.reached ? 'the longest possible' : 'with all of them: there is none');
  const others = leftOut.map(({ id, call, begin }) => option(id, `without ${clip(call, 24)} ${view.eventName(begin)}`));
  const menu = element('select', { id: 'order' }, longest, ...others);
  menu.addEventListener('change', () => {
    view.actions.select(Number(menu.value));
    byId('order').focus(); // The panel has been rebuilt.
  });
  return element('label', { class: 'orders' }, 'Order ', menu);
}

function coreList(view: View): readonly Content[] {
  const { core, orders } = view.data;
  const items = core.map((id) => {
    const op = view.operations.get(id);
    const where = op ? element('span', { class: 'note' }, ` ${view.interval(op)}, process ${op.process}`) : '';
    return element('li', {}, operationLink(view, id), where);
  });
  const together = `These ${core.length} operations are impossible together, whatever the others did:`;
  return [
    element('p', {}, core.length === 1 ? 'This operation is impossible by itself:' : together),
    element('ul', { class: 'culprits' }, ...items),
    orders.length > 0 ? note('Choose one to see an order that is possible without it.') : '',
  ];
}

function orderNote(view: View, { without, steps }: DrawnOrder): HTMLElement {
  if (without >= 0)
    return note('Without ', code(callOf(view, without), 60), ' the others outlined are possible, in this order:');
  const { completions, of } = required(view.data.reached, 'longest order');
  const partly = steps.length < completions ? ', of which the last are listed' : '';
  return note(`One order of the longest part that has one: ${completions} of ${of} completions${partly}.`);
}

function stepControls({ stepCount, actions }: View, total: number): HTMLElement {
  const button = (sign: string, name: string, step: number): HTMLElement => {
    const [id, title, disabled] = [`go-${name}`, `${name} step`, step === stepCount];
    const click = (): void => {
      actions.goToStep(step);
      byId(id).focus(); // The panel has been rebuilt.
    };
    return listen(element('button', { type: 'button', id, title, 'aria-label': title, disabled }, sign), { click });
  };
  const back = [button('«', 'first', 0), button('‹', 'previous', Math.max(0, stepCount - 1))];
  const forward = [button('›', 'next', Math.min(total, stepCount + 1)), button('»', 'last', total)];
  const position = element('output', {}, `step ${stepCount} of ${total}`);
  return element('div', { class: 'controls' }, ...back, position, ...forward);
}

function stepItem(view: View, { operation: id, state }: DrawnOrder['steps'][number], number: number): HTMLElement {
  const button = element('button', { type: 'button', class: view.isCore(id) && 'core' }, element('i', {}, `${number}`));
  button.append(code(view.operation(id).call, 26), element('span', { class: 'arrow' }, '→'), code(state, 18));
  listen(button, {
    click: () => view.actions.goToStep(number),
    pointerenter: () => view.actions.hover(id, false),
    pointerleave: () => view.actions.hover(-1),
  });
  if (number === view.stepCount) return element('li', { class: 'current', 'aria-current': 'step' }, button);
  return element('li', { class: number > view.stepCount && 'later' }, button);
}

function conclusion(view: View, { without }: DrawnOrder): HTMLElement {
  if (without >= 0) {
    const link = operationLink(view, without);
    return element('div', { class: 'end good' }, 'Without ', link, ' all the others outlined have a place.');
  }
  const { blocked, data } = view;
  const box = element('div', { class: 'end bad' });
  const states = data.reached?.states ?? [];
  if (states.length > 0) {
    const several = 'Possible states here, by one order or another: ';
    box.append(states.length === 1 ? 'The only state possible here: ' : several, ...codeList(states, 40), '. ');
  }
  if (blocked !== undefined) {
    const deadline = blocked.end < 0 ? '' : ` before it ends at ${view.eventName(blocked.end)}`;
    box.append('No order can take ', operationLink(view, blocked.id), `${deadline}.`);
  } else box.append(data.cut < 0 ? 'No order goes further.' : `No order goes on past ${view.eventName(data.cut)}.`);
  return box;
}

/** Writes the panel about the hovered or selected operation. */
export function writeFacts(view: View): void {
  const panel = byId('facts');
  panel.className = view.hovered ? 'pointing' : '';
  const op = view.hovered ?? view.selected;
  if (op === undefined) return panel.replaceChildren(element('p', { class: 'note', id: 'prompt' }, PROMPT));
  const facts = definitions({
    process: [`${op.process}${op.node === '' ? '' : ` at node ${op.node}`}`],
    interval: [view.interval(op) + (view.data.timed ? `, ${timesOf(view, op)}` : '')],
    outcome: [OUTCOME_WORDS[op.outcome]],
  });
  const others = view.data.operations.filter((other) => other !== op);
  const relations = definitions({
    '◂ before it': someCalls(others.filter((other) => precedes(other, op)).reverse()),
    '▸ after it': someCalls(others.filter((other) => precedes(op, other))),
    concurrent: someCalls(others.filter((other) => !precedes(other, op) && !precedes(op, other))),
  });
  panel.replaceChildren(
    element('h2', { class: view.isCore(op.id) && 'core' }, code(op.call, 200)),
    element('div', { class: 'columns' }, facts, relations),
    op === view.blocked ? element('p', { class: 'excluded' }, 'No order of what came before can take its result.') : '',
    view.isCore(op.id) ? element('p', { class: 'excluded' }, ...roleInCore(view, op)) : '',
  );
}

function definitions(terms: Readonly<Record<string, readonly Content[]>>): HTMLElement {
  const rows = Object.entries(terms).flatMap(([term, text]) => [element('dt', {}, term), element('dd', {}, ...text)]);
  return element('dl', {}, ...rows);
}

function timesOf(view: View, { begin, end }: DrawnOperation): string {
  if (end < 0) return `from ${seconds(view.timeNs(begin))}`;
  const [from, to] = [view.timeNs(begin), view.timeNs(end)];
  return `${seconds(from)} – ${seconds(to)} (${((to - from) / 1e6).toFixed(2)} ms)`;
}

function someCalls(operations: readonly DrawnOperation[]): readonly Content[] {
  const calls = operations.map(({ call }) => call);
  return calls.length === 0 ? ['none of those shown'] : codeList(calls, 20, 4);
}

function roleInCore(view: View, op: DrawnOperation): readonly Content[] {
  const calls = view.orderWithout(op)?.steps.map(({ operation }) => view.operation(operation).call);
  if (calls) return ['Without this operation the others are possible in this order: ', ...codeList(calls, 24, 12), '.'];
  if (view.data.core.length === 1) return ['It is impossible by itself.'];
  if (view.data.minimal) return ['It is impossible together with the others outlined.'];
  return ['It is among operations that are impossible together. Perhaps they are without it, too.'];
}

function operationLink(view: View, id: number, text = callOf(view, id)): HTMLElement {
  const op = view.operations.get(id);
  const title = op && `${op.call} ${view.interval(op)}`;
  const link = element('button', { type: 'button', class: classes('op-link', { core: view.isCore(id) }), title }, text);
  return listen(link, {
    click: () => view.actions.select(id),
    pointerenter: () => view.actions.hover(id),
    pointerleave: () => view.actions.hover(-1),
  });
}

function callOf(view: View, id: number): string {
  return clip(view.operations.get(id)?.call ?? `#${id}`, 60);
}

function note(...content: readonly Content[]): HTMLElement {
  return element('p', { class: 'note' }, ...content);
}

function code(text: string, maxChars: number): HTMLElement {
  return element('code', { title: text.length > maxChars && text }, clip(text, maxChars));
}

/** `a, b, c and 2 more`. */
function codeList(texts: readonly string[], maxChars: number, maxItems = Infinity): readonly Content[] {
  const listed = texts.slice(0, maxItems).flatMap((text) => [', ', code(text, maxChars)]);
  return [...listed.slice(1), texts.length > maxItems ? ` and ${texts.length - maxItems} more` : ''];
}

function seconds(ns: number): string {
  return `${(ns / 1e9).toFixed(4)} s`;
}
