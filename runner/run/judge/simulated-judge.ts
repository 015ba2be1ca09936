import type { Op } from '../../../src/history/op.js';
import { DEFAULT_LIMITS } from '../../registry/models.js';
import type { Plan } from '../../store/schema.js';
import type { InterimFinding, InterimJudge } from '../record/provision.js';
import type { TargetOutline } from '../target.js';
import { RunningJudge } from './interim.js';

/** A check takes no virtual time, so it is spaced by this growth of the history instead of by its length. */
const GROWTH = 1.1;

/**
 * Checks a simulation on its own thread, where virtual time stands still meanwhile. It has the limits of the final
 * check, so the end of the load depends on the machine's speed only where the verdict does.
 */
export class SimulatedJudge implements InterimJudge {
  readonly #judge: RunningJudge;
  #events = 0;
  #checked = 0;

  constructor(target: TargetOutline, plan: Plan) {
    this.#judge = new RunningJudge(target, plan, DEFAULT_LIMITS);
  }

  observe(op: Op): void {
    this.#events++;
    this.#judge.observe(op);
  }

  async check(isAudited: boolean): Promise<readonly InterimFinding[]> {
    if (!isAudited && this.#events < GROWTH * this.#checked) return [];
    this.#checked = this.#events;
    return await this.#judge.check(isAudited);
  }
}
