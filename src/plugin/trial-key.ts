/** The key of a call that tries a deployment before the load. */
export function trialKey(attempt: number): string {
  return `trial${attempt}`;
}

/** Whether a key comes from `trialKey`, or belongs to a step of a transaction with such a key. */
export function isTrialKey(key: string): boolean {
  return /^trial\d+( |$)/.test(key);
}
