import { applicationIn } from '../../applications/entries/open.js';
import type { TargetOutline } from '../../runner/run/target.js';
import type { StoredPlan } from '../../runner/store/schema.js';
import { outlineOf } from '../../targets/outline.js';

/** Opens as much of a plan's target as judging needs. That includes a test file, but no client file. */
export async function openOutline(plan: StoredPlan): Promise<TargetOutline> {
  const application = await applicationIn(plan);
  return outlineOf(plan, application?.test);
}
