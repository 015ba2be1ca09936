import { randomUUID } from 'node:crypto';
import { NS_PER_MS, realClock } from '../../../src/time/clock.js';
import { notice, type CliContext } from '../../shared/context.js';
import { formatDuration, plural } from '../../shared/text.js';
import { lanesFor } from '../search-chunks.js';
import { isSameVersion, mismatchText, readCampaigns, RENEW_MS, SILENT_MS, versionText, WORKERS } from './boards.js';
import type { Version } from './boards.js';
import type { Queues } from './bull.js';
import { digestOf } from './digests.js';
import { Lanes, seedsText, type EndedChunk } from './lanes.js';
import { harmless, REFUSALS, type Refusal } from './messages.js';
import { Searcher, type SearcherSettings } from './searcher.js';

/** How often a worker looks at the campaigns. The end of a chunk wakes a busy one at once. */
const POLL_MS = { idle: 500, busy: 2000 };
/** A campaign that was killed may soon be started again, so its chunks are done for this long if no others wait. */
const ABANDONED_MS = 600_000;
/** When a worker looks again at a later search that had no chunks, and at one that it refused. */
const EMPTY_MS = 5000;
const REFUSED_MS = 60_000;
/** When a process without chunks is ended. */
const UNUSED_MS = 10_000;
/** After this many crashes in a row, the machine is a likelier cause than the chunks. */
const MAX_CRASHES = 3;

export interface WorkerSettings extends SearcherSettings {
  readonly version: Version;
  readonly idleMs: number;
}

/** What a worker remembers about one campaign. */
interface Shift {
  searcher: Searcher | undefined;
  usedAt: number;
  crashes: number;
  /** By queue, the searches that it leaves alone for a while. */
  readonly skipped: Map<string, { readonly until: number; readonly reason?: Refusal }>;
  readonly said: Set<string>;
}

/** Does the chunks of all campaigns of its version, until it is interrupted or has been idle for too long. */
export async function work(queues: Queues, settings: WorkerSettings, context: CliContext): Promise<void> {
  const { version, idleMs, ...searcherSettings } = settings;
  const id = `worker-${randomUUID()}`;
  const clock = realClock();
  const now = (): number => clock.now() / NS_PER_MS;
  const lanes = new Lanes(lanesFor(settings.threads), queues);
  const shifts = new Map<string, Shift>();
  let [busyAt, postedAt] = [0, -Infinity];

  const sayOnce = ({ said }: Shift, key: string, text: string): void => {
    if (!said.has(key)) notice(context, text);
    said.add(key);
  };
  const onEnd = (shift: Shift, { search, chunk, outcome, wasHalted, durationMs }: EndedChunk): void => {
    const entry = harmless(`${search.suite}: ${search.entry}`);
    const refuse = (reason: Refusal, detail?: string): void => {
      shift.skipped.set(search.queue, { until: now() + REFUSED_MS, reason });
      const more = detail === undefined ? '' : `\n  ${harmless(detail)}`;
      sayOnce(shift, reason, `This worker refuses ${entry}, because ${REFUSALS[reason]}.${more}`);
      postedAt = -Infinity;
    };
    if ('refusal' in outcome) return refuse(outcome.refusal, outcome.detail);
    // Trying a refused search again is not work.
    busyAt = now();
    if (wasHalted) return notice(context, `${entry}, ${seedsText(chunk)}: no longer needed`);
    shift.crashes = 'error' in outcome ? shift.crashes + 1 : 0;
    const text =
      'error' in outcome
        ? `crashed: ${harmless(outcome.error)}`
        : `${plural(outcome.result.figures.runs, 'run')} in ${formatDuration(durationMs)}, ` +
          `${outcome.result.failures.length || 'none'} failed`;
    notice(context, `${entry}, ${seedsText(chunk)}: ${text}`);
    if (shift.crashes >= MAX_CRASHES) refuse('crashes');
  };

  const takeChunks = async (): Promise<void> => {
    const campaigns = (await readCampaigns(queues)).filter(({ ageMs }) => ageMs < ABANDONED_MS);
    const needed = new Set(campaigns.flatMap(({ searches }) => searches.map(({ queue }) => queue)));
    lanes.halt(({ queue }) => needed.has(queue));
    // Each worker has its own order, so the workers spread over the campaigns.
    const rank = (each: (typeof campaigns)[number]): string => `${each.ageMs > SILENT_MS} ${digestOf([id, each.id])}`;
    for (const campaign of campaigns.sort((a, b) => rank(a).localeCompare(rank(b)))) {
      const fresh = { searcher: undefined, usedAt: 0, crashes: 0, skipped: new Map(), said: new Set<string>() };
      const shift: Shift = shifts.get(campaign.id) ?? fresh;
      shifts.set(campaign.id, shift);
      if (!isSameVersion(campaign, version)) {
        if (campaign.ageMs < SILENT_MS) sayOnce(shift, '', `A campaign runs ${mismatchText(version, [campaign])}`);
        continue;
      }
      for (const [place, search] of campaign.searches.entries()) {
        const skip = shift.skipped.get(search.queue);
        if (context.signal.aborted || (skip && now() < skip.until && (place > 0 || skip.reason))) continue;
        const searcher: Pick<Searcher, 'search'> = {
          search: (...request) => {
            shift.usedAt = Infinity;
            return (shift.searcher ??= new Searcher(searcherSettings)).search(...request);
          },
        };
        const hasMore = await lanes.fill(search, searcher, (ended) => onEnd(shift, ended));
        if (!hasMore && shift.skipped.get(search.queue) === skip)
          shift.skipped.set(search.queue, { until: now() + EMPTY_MS });
      }
    }
    for (const [key, shift] of shifts) {
      if (shift.searcher?.isBusy === true) continue;
      shift.usedAt = Math.min(shift.usedAt, now());
      if (!campaigns.some((campaign) => campaign.id === key)) shifts.delete(key);
      else if (now() - shift.usedAt < UNUSED_MS) continue;
      shift.searcher?.[Symbol.dispose]();
      shift.searcher = undefined;
    }
  };

  const post = async (): Promise<void> => {
    if (now() - postedAt < RENEW_MS) return;
    postedAt = now();
    const skipped = [...shifts.values()].flatMap((shift) => [...shift.skipped]);
    const refusals = skipped.flatMap(([queue, { reason }]) => (reason === undefined ? [] : { queue, reason }));
    await queues.post(WORKERS, id, { ...version, refusals });
  };

  try {
    await post();
    const threads = plural(settings.threads, 'thread');
    notice(context, `Waiting for chunks at ${queues.address.label} with ${threads} (${versionText(version)})`);
    for (;;) {
      await takeChunks();
      if (lanes.busy === 0 && (context.signal.aborted || now() - busyAt >= idleMs)) break;
      await lanes.pause(lanes.busy < lanes.size ? POLL_MS.idle : POLL_MS.busy);
      await post();
    }
    if (!context.signal.aborted) notice(context, `There was nothing to do for ${formatDuration(idleMs)}.`);
    await queues.unpost(WORKERS, id);
  } finally {
    for (const { searcher } of shifts.values()) searcher?.[Symbol.dispose]();
  }
}
