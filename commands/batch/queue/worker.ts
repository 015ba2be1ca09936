import { randomUUID } from 'node:crypto';
import { NS_PER_MS, realClock } from '../../../src/time/clock.js';
import { notice, type CliContext } from '../../../runner/shared/context.js';
import { formatDuration, plural } from '../../../runner/shared/text.js';
import { lanesFor } from '../search-chunks.js';
import { isSameVersion, mismatchText, readCampaigns, RENEW_MS, SILENT_MS, versionText, WORKERS } from './boards.js';
import type { Version } from './boards.js';
import type { Queues } from './bull.js';
import { digestOf } from './digests.js';
import { Lanes, seedsText, type EndedChunk } from './lanes.js';
import { harmless, REFUSALS, type Refusal, type Search } from './messages.js';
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

type Campaign = Awaited<ReturnType<typeof readCampaigns>>[number];

/** A search that the worker leaves alone for a while. Without a reason for refusing it, it just had no chunks. */
interface Skip {
  readonly until: number;
  readonly reason?: Refusal;
}

/** What a worker remembers about one campaign. */
interface Shift {
  searcher: Searcher | undefined;
  /** When the searcher was first seen idle. Infinity from its use until then. */
  idleSince: number;
  /** The number of chunks that have crashed in a row. */
  crashes: number;
  /** By queue. */
  readonly skipped: Map<string, Skip>;
  /** The topics of the notices that were printed. */
  readonly said: Set<string>;
}

/** Does the chunks of all campaigns of its version, until it is interrupted or has been idle for too long. */
export async function work(queues: Queues, settings: WorkerSettings, context: CliContext): Promise<void> {
  using worker = new Worker(queues, settings, context);
  await worker.run();
}

class Worker implements Disposable {
  readonly #id = `worker-${randomUUID()}`;
  readonly #clock = realClock();
  readonly #lanes: Lanes;
  /** By campaign. */
  readonly #shifts = new Map<string, Shift>();
  #busyAt = 0;
  #postedAt = -Infinity;

  constructor(
    private readonly queues: Queues,
    private readonly settings: WorkerSettings,
    private readonly context: CliContext,
  ) {
    this.#lanes = new Lanes(lanesFor(settings.threads), queues);
  }

  async run(): Promise<void> {
    const { queues, context } = this;
    const { version, threads, idleMs } = this.settings;
    await this.#postPresence();
    const capacity = plural(threads, 'thread');
    notice(context, `Waiting for chunks at ${queues.address.label} with ${capacity} (${versionText(version)})`);
    for (;;) {
      await this.#serveCampaigns();
      const shouldEnd = context.signal.aborted || this.#nowMs - this.#busyAt >= idleMs;
      if (shouldEnd && this.#lanes.busy === 0) break;
      await this.#lanes.pause(this.#lanes.busy < this.#lanes.size ? POLL_MS.idle : POLL_MS.busy);
      await this.#postPresence();
    }
    if (!context.signal.aborted) notice(context, `There was nothing to do for ${formatDuration(idleMs)}.`);
    await queues.unpost(WORKERS, this.#id);
  }

  [Symbol.dispose](): void {
    for (const { searcher } of this.#shifts.values()) searcher?.[Symbol.dispose]();
  }

  get #nowMs(): number {
    return this.#clock.now() / NS_PER_MS;
  }

  /** Tells the campaigns that this worker is there, and which searches it refuses. */
  async #postPresence(): Promise<void> {
    if (this.#nowMs - this.#postedAt < RENEW_MS) return;
    this.#postedAt = this.#nowMs;
    const skipped = [...this.#shifts.values()].flatMap((shift) => [...shift.skipped]);
    const refusals = skipped.flatMap(([queue, { reason }]) => (reason === undefined ? [] : { queue, reason }));
    await this.queues.post(WORKERS, this.#id, { ...this.settings.version, refusals });
  }

  async #serveCampaigns(): Promise<void> {
    const campaigns = (await readCampaigns(this.queues)).filter(({ ageMs }) => ageMs < ABANDONED_MS);
    const needed = new Set(campaigns.flatMap(({ searches }) => searches.map(({ queue }) => queue)));
    this.#lanes.halt(({ queue }) => needed.has(queue));
    // Silent campaigns come last. Each worker has its own order, so the workers spread over the campaigns.
    const rank = ({ id, ageMs }: Campaign): string => `${ageMs > SILENT_MS} ${digestOf([this.#id, id])}`;
    for (const campaign of campaigns.sort((a, b) => rank(a).localeCompare(rank(b)))) await this.#serve(campaign);
    this.#endIdleSearchers(campaigns);
  }

  async #serve(campaign: Campaign): Promise<void> {
    const { version } = this.settings;
    const shift = this.#shiftOf(campaign);
    if (!isSameVersion(campaign, version)) {
      if (campaign.ageMs < SILENT_MS)
        this.#sayOnce(shift, 'version', `A campaign runs ${mismatchText(version, [campaign])}`);
      return;
    }
    for (const [place, search] of campaign.searches.entries()) {
      if (this.context.signal.aborted) return;
      if (!this.#skips(shift, search, place)) await this.#takeChunks(shift, search);
    }
  }

  #shiftOf({ id }: Campaign): Shift {
    const shift = this.#shifts.get(id) ?? {
      searcher: undefined,
      idleSince: 0,
      crashes: 0,
      skipped: new Map<string, Skip>(),
      said: new Set<string>(),
    };
    this.#shifts.set(id, shift);
    return shift;
  }

  #skips(shift: Shift, search: Search, place: number): boolean {
    const skip = shift.skipped.get(search.queue);
    if (skip === undefined || this.#nowMs >= skip.until) return false;
    // The first search of a campaign is tried even if it had no chunks a moment ago.
    return skip.reason !== undefined || place > 0;
  }

  async #takeChunks(shift: Shift, search: Search): Promise<void> {
    const skipBefore = shift.skipped.get(search.queue);
    const searcher: Pick<Searcher, 'search'> = { search: (...request) => this.#searcherOf(shift).search(...request) };
    const hasMore = await this.#lanes.fill(search, searcher, (ended) => this.#onEnd(shift, ended));
    const wasJustRefused = shift.skipped.get(search.queue) !== skipBefore;
    if (!hasMore && !wasJustRefused) shift.skipped.set(search.queue, { until: this.#nowMs + EMPTY_MS });
  }

  /** A searcher is a process, so it starts only once there is a chunk for it. */
  #searcherOf(shift: Shift): Searcher {
    const { version: _version, idleMs: _idleMs, ...searcherSettings } = this.settings;
    shift.idleSince = Infinity;
    shift.searcher ??= new Searcher(searcherSettings);
    return shift.searcher;
  }

  #onEnd(shift: Shift, { search, chunk, outcome, wasHalted, durationMs }: EndedChunk): void {
    if ('refusal' in outcome) return this.#refuse(shift, search, outcome.refusal, outcome.detail);
    // Trying a refused search again is not work.
    this.#busyAt = this.#nowMs;
    const report = (text: string): void => notice(this.context, `${entryOf(search)}, ${seedsText(chunk)}: ${text}`);
    if (wasHalted) return report('no longer needed');
    if ('error' in outcome) {
      report(`crashed: ${harmless(outcome.error)}`);
      shift.crashes++;
      if (shift.crashes >= MAX_CRASHES) this.#refuse(shift, search, 'crashes');
      return;
    }
    const { figures, failures } = outcome.result;
    report(`${plural(figures.runs, 'run')} in ${formatDuration(durationMs)}, ${failures.length || 'none'} failed`);
    shift.crashes = 0;
  }

  #refuse(shift: Shift, search: Search, reason: Refusal, detail?: string): void {
    shift.skipped.set(search.queue, { until: this.#nowMs + REFUSED_MS, reason });
    const more = detail === undefined ? '' : `\n  ${harmless(detail)}`;
    this.#sayOnce(shift, reason, `This worker refuses ${entryOf(search)}, because ${REFUSALS[reason]}.${more}`);
    // The campaign should hear of it at once.
    this.#postedAt = -Infinity;
  }

  /** Ends the processes of campaigns that are gone, or that have had no chunk for a while. */
  #endIdleSearchers(campaigns: readonly Campaign[]): void {
    for (const [id, shift] of this.#shifts) {
      if (shift.searcher?.isBusy === true) continue;
      shift.idleSince = Math.min(shift.idleSince, this.#nowMs);
      const isGone = !campaigns.some((campaign) => campaign.id === id);
      if (isGone) this.#shifts.delete(id);
      if (isGone || this.#nowMs - shift.idleSince >= UNUSED_MS) {
        shift.searcher?.[Symbol.dispose]();
        shift.searcher = undefined;
      }
    }
  }

  #sayOnce({ said }: Shift, topic: string, text: string): void {
    if (!said.has(topic)) notice(this.context, text);
    said.add(topic);
  }
}

function entryOf({ suite, entry }: Search): string {
  return harmless(`${suite}: ${entry}`);
}
