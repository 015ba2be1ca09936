import { FaultlineError, type HostFact } from '../../src/internal.js';

const NO_SIGNALS = 'local nodes need process groups and signals, which Windows does not have';
const ELSEWHERE = 'Use --cluster docker or --cluster sim, or run faultline in WSL.';

/** Says whether this operating system can run local nodes. */
export function platformFact(): HostFact {
  if (process.platform === 'win32') return { what: 'platform', ok: false, detail: NO_SIGNALS, remedy: ELSEWHERE };
  return { what: 'platform', ok: true, detail: `${process.platform} ${process.arch}, Node ${process.versions.node}` };
}

/** Throws FaultlineError `unsupported-platform` (usage) unless this operating system can run local nodes. */
export function requirePlatform(): void {
  if (platformFact().ok) return;
  throw new FaultlineError('unsupported-platform', NO_SIGNALS, { hint: ELSEWHERE, kind: 'usage' });
}
