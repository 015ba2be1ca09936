/** Says why one transaction must come before another. */
import type { Dependency } from './decision.js';
import { otherCase, type Scene } from './explain-scene.js';

/** A clause that completes "T1 must come before T2: ". */
export function reasonOf(s: Scene, edge: Dependency): string {
  const { why, fromStep = 0, toStep = 0 } = edge;
  const from = s.name(edge.from);
  const to = s.name(edge.to);
  switch (why) {
    case 'rt':
      return `${from} had finished before ${to} began`;
    case 'so':
      return `process ${s.transactions.operation(edge.from).invoke.process} ran ${from} and later ${to}`;
    case 'wr':
      return `${to} saw ${from}'s ${s.write(fromStep)}`;
    case 'rw': {
      const lacks = s.transactions.hasLists ? 'without' : 'older than';
      return `${from} ${s.did(fromStep)}, ${lacks} ${to}'s ${s.value(toStep)}${proofOf(s, edge)}`;
    }
    case 'ww': {
      const earlier = s.value(fromStep);
      const later = s.value(toStep);
      return `${from}'s ${earlier} precedes ${to}'s ${later} in ${s.key(toStep)}${proofOf(s, edge)}`;
    }
  }
}

/** How the order of the two versions is known. */
function proofOf(s: Scene, edge: Dependency): string {
  const { why, order, fromStep = 0, toStep = 0 } = edge;
  switch (order?.by) {
    case undefined:
      return '';
    case 'initial':
      return s.transactions.hasLists ? '' : `, since ${s.value(fromStep)} is the initial value`;
    case 'list':
      return why === 'rw' ? ` (seen by ${s.reader(order.step)})` : `, as ${s.who(order.step)}'s read shows`;
    case 'unread':
      return why === 'rw'
        ? ' (no read shows it)'
        : `, since ${s.who(order.step)} saw ${s.value(fromStep)} but not yet ${s.value(toStep)}`;
    case 'overwrite':
      return proofByOverwrite(s, fromStep, order.step);
    case 'inference':
      return proofByInference(s, edge);
    case 'assumption':
      return ' in that case';
  }
}

/** Before it wrote, the later writer made `read`, which saw the version of `earlier` or an update of it. */
function proofByOverwrite(s: Scene, earlier: number, read: number): string {
  const isSameVersion = s.versions(read).at(-1) === s.versions(earlier).at(-1);
  const origin = isSameVersion ? '' : `, an update of ${s.value(earlier)},`;
  return `, since ${s.who(read)} read ${s.value(read)}${origin} before it wrote`;
}

function proofByInference(s: Scene, edge: Dependency): string {
  const fact = s.precedence(edge);
  // Within another case, the transactions of a further one have no names.
  if (fact === undefined || !s.cycle.includes(edge)) return ' (the opposite order fails too)';
  if (edge.why !== 'rw') return `, since ${reasonOf(s, fact)}`;
  const seen = s.version(s.versions(edge.fromStep ?? 0).at(-1) ?? 0);
  return `, since ${s.name(fact.from)} wrote ${seen} and ${reasonOf(s, fact)}`;
}

/** Surrounds a story with the orders that it supposes, and with why the opposite ones fail too. */
export function withCases(s: Scene, story: string): string {
  const cases = new Map<string, string>();
  for (const edge of s.supposed()) {
    const { fromStep = 0, toStep = 0 } = edge;
    const earlier = s.value(fromStep);
    const later = s.value(toStep);
    const key = s.key(toStep);
    const links = otherCase(edge);
    const reasons = links.map((link) => `${s.name(link.from)} must precede ${s.name(link.to)}: ${reasonOf(s, link)}.`);
    const isAboutOthers = ({ order, fromStep: a = 0, toStep: b = 0 }: Dependency): boolean =>
      order?.by === 'assumption' && (s.value(a) !== later || s.value(b) !== earlier);
    const chains = links.some(isAboutOthers) && !s.transactions.hasLists ? ', along with its chain of updates' : '';
    const opposite = `If ${later} came first in ${key}${chains},`;
    cases.set(
      `The history does not show whether ${earlier} was written to ${key} before ${later}; suppose so.`,
      links.length === 0
        ? `${opposite} each order of the remaining writes leads to a contradiction too.`
        : `${opposite} no order fits either. ${reasons.join(' ')}`,
    );
  }
  return [[...cases.keys(), story].join(' '), ...cases.values()].join('\n');
}
