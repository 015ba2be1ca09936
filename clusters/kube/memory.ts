/** Ephemeral containers have no memory of their own. They share their pod's limit with its program. */
import { FaultlineError, MEBIBYTE, realClock } from '../../src/internal.js';
import type { Kubectl } from './kubectl.js';
import type { Container, Pod } from './objects.js';

const HELPER_MEMORY = "faultline's helpers take about 110 MB of the pod's memory";
/** Helpers start only with this much free memory, which leaves the program more than they take. */
export const TO_START = 256 * MEBIBYTE;
/** They leave again if the program grows until only this much is left for them. */
const TO_STAY = 176 * MEBIBYTE;
const CHECK_MS = 5000;
/** A program with more room than this is checked less often, in proportion. */
const TIGHT = 512 * MEBIBYTE;
const MAX_CHECK_MS = 20_000;
/** A quantity such as `256Mi`, `1.5G` or `129e6`. The API server writes fractions of a byte with `m`. */
const QUANTITY = /^([\d.]+(?:e\d+)?)(?:([mkKMGT])(i?))?$/;
const EXPONENTS: Readonly<Record<string, number>> = { m: -1, k: 1, K: 1, M: 2, G: 3, T: 4 };
/** Those of cgroup v2 and v1. Only one of them exists. */
const STATISTICS = ['/sys/fs/cgroup/memory.stat', '/sys/fs/cgroup/memory/memory.stat'];
/** The kernel can take back the page cache, but not these. */
const UNRECLAIMABLE = /^(?:anon|rss|shmem) (\d+)$/gm;

interface Program {
  readonly pod: Pod;
  readonly container: Container;
}

/** Says why a pod has no room for helpers, if it has none. The reason follows the pod's name. */
export async function whyNoRoom(kubectl: Kubectl, program: Program): Promise<string | undefined> {
  const limit = limitOf(program);
  if (limit === Infinity) return undefined;
  const used = await usageOf(kubectl, program);
  // A program that cannot be measured is taken to need half of its limit.
  if (limit - (used ?? limit / 2) >= TO_START) return undefined;
  const usage = used === undefined ? 'does not show how much it uses' : `uses ${show(used)}`;
  const need = `faultline's helpers need ${show(TO_START)} to be free`;
  return `is limited to ${show(limit)} of memory and ${usage}, but ${need}`;
}

/** Rejects once a program needs the memory that the helpers have. Resolves when the signal aborts. */
export async function watchRoom(kubectl: Kubectl, current: () => Program, signal: AbortSignal): Promise<void> {
  const limit = limitOf(current());
  if (limit === Infinity) return;
  while (!signal.aborted) {
    const program = current();
    const used = (await usageOf(kubectl, program)) ?? 0;
    if (limit - used < TO_STAY && !signal.aborted)
      throw new FaultlineError(
        'no-memory',
        `${program.pod.metadata.name} now uses ${show(used)} of its ${show(limit)}, so faultline's helpers must leave`,
        { hint: "Raise the container's memory limit, or lower --concurrency." },
      );
    const pauseMs = Math.min(MAX_CHECK_MS, CHECK_MS * Math.max(1, (limit - used) / TIGHT));
    await realClock()
      .sleep(pauseMs, signal)
      .catch(() => undefined);
  }
}

/** For a program that was killed for lack of memory: the error that voids the run if helpers had a part of that. */
export function sharedLimitError(program: Program): FaultlineError | undefined {
  const { metadata, status } = program.pod;
  const hasHelpers = status.ephemeralContainerStatuses?.some(({ state }) => state.running !== undefined) === true;
  if (!hasHelpers || limitOf(program) === Infinity) return undefined;
  return new FaultlineError('no-memory', `${metadata.name} ran out of memory, but ${HELPER_MEMORY}`, {
    hint: "Raise the container's memory limit. To see whether it suffices without helpers, add --nemesis none.",
  });
}

export function hasOwnLimit({ container }: Program): boolean {
  return bytesOf(container) !== Infinity;
}

/** What a program shares with the helpers if its sidecars use all that they may. */
function limitOf({ pod: { spec }, container }: Program): number {
  const sidecars = spec.containers.filter(({ name }) => name !== container.name).map(bytesOf);
  const ofPod = bytesOf(spec);
  if (ofPod !== Infinity) return sidecars.filter(Number.isFinite).reduce((rest, bytes) => rest - bytes, ofPod);
  // A pod has no limit unless all of its containers have one.
  return sidecars.includes(Infinity) ? Infinity : bytesOf(container);
}

async function usageOf(kubectl: Kubectl, program: Program): Promise<number | undefined> {
  const { stdout } = await kubectl.exec(program.pod, program.container.name, ['cat', ...STATISTICS]);
  const amounts = [...stdout.matchAll(UNRECLAIMABLE)].map(([, bytes]) => Number(bytes));
  return amounts.length === 0 ? undefined : amounts.reduce((sum, bytes) => sum + bytes);
}

function bytesOf({ resources }: Pick<Container, 'resources'>): number {
  const [, number, unit = '', binary] = QUANTITY.exec(resources?.limits?.memory ?? '') ?? [];
  if (number === undefined || Number(number) === 0) return Infinity;
  return Number(number) * (binary === 'i' ? 1024 : 1000) ** (EXPONENTS[unit] ?? 0);
}

function show(bytes: number): string {
  return `${Math.round(bytes / MEBIBYTE)} MiB`;
}
