/** Asks a new copy which of its tiers serves the clients. */
import type { Cluster, Node } from '../../src/control/cluster.js';
import type { FrontTier, Guess } from '../../src/control/deployment.js';
import { WrongGuess } from '../../src/control/wrong-guess.js';
import { hintOf, isUsageError, messageOf } from '../../src/errors.js';
import { usageError } from '../../src/options/option-spec.js';
import type { Clock } from '../../src/time/clock.js';
import { andList, orList } from '../../runner/shared/text.js';

/** Resolves if these nodes answer the client. Otherwise it keeps trying for as long as a start may take. */
export type Attempt = (nodes: readonly Node[], signal: AbortSignal) => Promise<unknown>;

/** How long a tier is spared the requests of the client, because a tier above it may answer. */
const HEAD_START_MS = 15_000;
/** How long the other tiers get once one has answered. */
const GRACE_MS = 10_000;

const isBelow = ({ above }: FrontTier, others: readonly FrontTier[]): boolean =>
  others.some(({ services }) => services.some((service) => above.includes(service)));

const nameOf = ({ services }: FrontTier): string => services[0] ?? '';

/**
 * Resolves if the tier that has the clients is the right one. Throws WrongGuess if another is, and a usage error if
 * none answers, or several that do not depend on each other.
 */
export async function confirmFront(
  cluster: Pick<Cluster, 'nodes' | 'unexpectedExits'>,
  guess: Guess,
  attempt: Attempt,
  { clock, signal }: { readonly clock: Clock; readonly signal: AbortSignal },
): Promise<void> {
  const { fronts = [] } = guess;
  const nodesOf = ({ services }: FrontTier): readonly Node[] =>
    cluster.nodes.filter(({ instance }) => services.includes(instance?.service ?? ''));
  const race = new Race(fronts, (front, limit) => attempt(nodesOf(front), limit), clock, signal);
  await race.finished;
  signal.throwIfAborted();
  refuseJobs(cluster, guess);

  const [guessed, ...others] = fronts;
  const best = fronts.filter((front) => race.answering.includes(front) && !isBelow(front, race.answering));
  const [winner] = best;
  if (guessed === undefined) return;
  if (winner === guessed && best.length === 1) return refuseOutsiders(guessed, others);
  const error = race.errors.get(guessed);
  if (winner === undefined) throw withOtherTiers(error, others);
  if (best.length > 1) throw doubt(best.map(nameOf));
  const why = error === undefined ? '' : ` (${messageOf(error)})`;
  const message = `${nameOf(winner)} answers the client, and ${nameOf(guessed)} does not${why}`;
  throw new WrongGuess(message, { serving: winner.services });
}

/** Tries the tiers from the top down, until no tier is left that could beat those that have answered. */
class Race {
  readonly answering: FrontTier[] = [];
  readonly errors = new Map<FrontTier, unknown>();
  readonly finished: Promise<unknown>;
  readonly #attempts = new Map<FrontTier, Promise<void>>();
  readonly #open: Set<FrontTier>;
  readonly #decided = new AbortController();
  readonly #limit: AbortSignal;

  constructor(
    fronts: readonly FrontTier[],
    private readonly attempt: (front: FrontTier, signal: AbortSignal) => Promise<unknown>,
    private readonly clock: Clock,
    signal: AbortSignal,
  ) {
    this.#open = new Set(fronts);
    this.#limit = AbortSignal.any([signal, this.#decided.signal]);
    for (const front of fronts) this.#attempts.set(front, this.#try(front));
    this.finished = Promise.all(this.#attempts.values());
  }

  async #try(front: FrontTier): Promise<void> {
    const above = [...this.#attempts].flatMap(([other, attempt]) => (isBelow(front, [other]) ? [attempt] : []));
    await Promise.race([Promise.all(above), this.#sleep(HEAD_START_MS)]);
    try {
      if (this.#limit.aborted || isBelow(front, this.answering)) return;
      await this.attempt(front, this.#limit);
      this.answering.push(front);
      void this.#sleep(GRACE_MS).then(() => this.#decided.abort());
    } catch (error) {
      if (!this.#limit.aborted) this.errors.set(front, error);
    } finally {
      this.#open.delete(front);
      if ([...this.#open].every((other) => isBelow(other, this.answering))) this.#decided.abort();
    }
  }

  #sleep(ms: number): Promise<unknown> {
    return this.clock.sleep(ms, this.#limit).catch(() => undefined);
  }
}

/** An application was a node only so that the client could be tried at it. */
function refuseOutsiders(winner: FrontTier, others: readonly FrontTier[]): void {
  const outsiders = others.filter(({ isOutsider }) => isOutsider).map(nameOf);
  if (outsiders.length === 0) return;
  const message = `${nameOf(winner)} answers the client, which therefore does not need ${orList(outsiders)}`;
  throw new WrongGuess(message, { serving: winner.services });
}

/** A service that was taken for a worker may be a job, whose end would look like a crash. */
function refuseJobs(cluster: Pick<Cluster, 'nodes' | 'unexpectedExits'>, { doubtful }: Guess): void {
  const ended = cluster.unexpectedExits().filter(({ code }) => code === 0);
  const jobs = doubtful.filter((service) =>
    cluster.nodes.some(
      ({ name, instance }) => instance?.service === service && ended.some(({ node }) => node === name),
    ),
  );
  if (jobs.length === 0) return;
  const dropped = Object.fromEntries(jobs.map((service) => [service, 'ends like a job']));
  throw new WrongGuess(`${andList(jobs)} ended, which a node never does by itself`, { dropped });
}

function withOtherTiers(error: unknown, others: readonly FrontTier[]): unknown {
  // The hint may already say how to send single requests to another tier.
  const unmentioned = others.map(nameOf).filter((name) => hintOf(error)?.includes(`'${name}'`) !== true);
  if (unmentioned.length === 0 || !isUsageError(error)) return error;
  const tried = `The client got no answer from ${orList(unmentioned)} either.`;
  return usageError(error.message, [hintOf(error), tried].filter(Boolean).join('\n  '));
}

function doubt(names: readonly string[]): Error {
  return usageError(
    `${andList(names)} answer the client, but do different jobs`,
    `Name the one for the clients, as in --service ${names[0]}. The other services then get only faults.`,
  );
}
