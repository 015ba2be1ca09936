/** Tries whether a request succeeds on a fresh setup, and changes what the test reads. */
import { isDeepStrictEqual } from 'node:util';
import { Variation } from '../../../serial/variation.js';
import type { Operation } from '../../document/types.js';
import type { Drafting } from '../drafting.js';
import type { Request, Step, Value } from '../plan/plan.js';
import { Round } from '../plan/round.js';
import { isOk } from '../plan/server.js';
import { Setback } from '../plan/setback.js';

/** A slow operation gets few actions, because each of them costs the draft and every run much time. */
const MAX_SLOW_PROBES = 2;

export class Bench {
  readonly #variation = new Variation();
  readonly #slowProbes = new Map<Operation, number>();
  #knowsVariation = false;
  /** A round in which nothing has happened but refusals. It saves the next probe its setup. */
  #untouched: Round | undefined;

  constructor(
    private readonly drafting: Drafting,
    readonly read: Value,
    readonly prelude: readonly Step[] = [],
  ) {}

  /** The same read, after one more step of setup. */
  after(step: Step): Bench {
    return new Bench(this.drafting, this.read, [...this.prelude, step]);
  }

  /** Throws a setback unless the request is fit for an action. `survivor` is a read that must still succeed then. */
  async probe(request: Request, survivor?: Request): Promise<Request> {
    this.drafting.checkBounds();
    const slowProbes = this.#slowProbes.get(request.operation) ?? 0;
    if (slowProbes === MAX_SLOW_PROBES) throw new Setback('cut', 'it is slow');
    const round = this.#untouched ?? new Round(this.drafting.run);
    this.#untouched = undefined;
    await round.prepare([this.read, ...this.prelude, request]);
    const before = await round.evaluate(this.read);
    if (!this.#knowsVariation) this.#variation.learn(before, await round.evaluate(this.read));
    this.#knowsVariation = true;

    const response = await round.send(request);
    // One quick success shows that the others have only met a busy moment.
    if (this.drafting.run.server.wasSlow(response)) this.#slowProbes.set(request.operation, slowProbes + 1);
    else if (isOk(response)) this.#slowProbes.set(request.operation, -Infinity);
    if (!isOk(response)) {
      if (response.status >= 400 && response.status < 500) this.#untouched = round;
      throw new Setback('refused', response);
    }
    const after = await round.evaluate(this.read);
    if (isDeepStrictEqual(this.#variation.mask(before), this.#variation.mask(after))) throw new Setback('unseen');
    if (survivor !== undefined && !isOk(await round.send(survivor)))
      throw new Setback('lost', 'it moves the entity to another path');
    return request;
  }
}
