/** Tries the operations that do nothing on a fresh entity again, after an action that may enable them. */
import type { Drafting } from '../drafting.js';
import { requestOf, restOf } from '../guess/requests.js';
import type { Request, Step } from '../plan/plan.js';
import { orSetback, Setback } from '../plan/setback.js';
import { hasMethod, literalsOf } from '../routes.js';
import { actionsFor } from './actions.js';
import type { Bench } from './bench.js';
import { type Found, type Move, scopeOf, tellingPartOf } from './move.js';

const MAX_ENABLERS = 2;

/** A test whose setup ends with an action, so that there is something to remove or to reopen. */
export interface Sequel {
  readonly enabler: Found;
  readonly bench: Bench;
  readonly actions: Found[];
}

export async function sequelsOf(
  drafting: Drafting,
  first: Bench,
  found: readonly Found[],
  failed: readonly Move[],
): Promise<readonly Sequel[]> {
  const sequels = new Map<Found, Sequel>();
  for (const move of failed) {
    for (const enabler of enablersOf(move, found)) {
      const sequel = sequels.get(enabler) ?? { enabler, bench: first.after(stepOf(enabler)), actions: [] };
      sequels.set(enabler, sequel);
      const actions = await orSetback(() => actionsFor(drafting, sequel.bench, move));
      if (actions instanceof Setback) continue;
      sequel.actions.push(...actions);
      break;
    }
  }
  const useful = [...sequels.values()].filter(({ actions }) => actions.length > 0);
  for (const { enabler, bench, actions } of useful) {
    const companions = found.filter(({ move }) => areSiblings(move, enabler.move));
    for (const companion of companions.toReversed())
      if (await works(bench, companion.request)) actions.unshift(companion);
  }
  return useful;
}

async function works(bench: Bench, request: Request): Promise<boolean> {
  return !((await orSetback(() => bench.probe(request))) instanceof Setback);
}

/** The actions after which a move may work: those on the same part, or else others such as `close` for `reopen`. */
function enablersOf(move: Move, found: readonly Found[]): readonly Found[] {
  if (partOf(move) === undefined) return [];
  const adding = found.filter((other) => partOf(other.move) !== undefined && !hasMethod(other.move.route, 'DELETE'));
  const siblings = adding.filter((other) => areSiblings(other.move, move));
  const isLikely = ({ move: other }: Found): boolean => partOf(move)?.endsWith(partOf(other) ?? '') === true;
  const others = hasMethod(move.route, 'DELETE') ? [] : [...adding.filter(isLikely), ...adding];
  return [...new Set(siblings.length > 0 ? siblings : others)].slice(0, MAX_ENABLERS);
}

function partOf(move: Move): string | undefined {
  return literalsOf(move.isOnCollection === true ? tellingPartOf(move) : restOf(move.route, move.subject.resource))[0];
}

function areSiblings(a: Move, b: Move): boolean {
  return partOf(a) === partOf(b);
}

function stepOf({ move, choice }: Found): Step {
  const value = requestOf(move.route, choice, scopeOf(move, 'setup'));
  return { kind: 'step', name: 'the prelude', isShared: false, value };
}
