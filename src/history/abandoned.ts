import type { Op } from './op.js';

/** The nemesis that makes clients give up writes. */
export const ABANDON = 'abandon';

/** Whether a fault made clients give up writes. A plug-in may have the same name, and hit nodes. */
export function abandonsWrites({ nemesis, targets }: { nemesis: string; targets: readonly string[] }): boolean {
  return nemesis === ABANDON && targets.length === 0;
}

/** The error code of a write that its client gave up on purpose, which leaves its outcome unknown. */
export const ABANDONED = 'abandoned';

/** Whether an event ends a write that its client gave up on purpose. */
export function isAbandoned(completion: Pick<Op, 'type' | 'error'> | undefined): boolean {
  return completion?.type === 'info' && completion.error?.code === ABANDONED;
}
