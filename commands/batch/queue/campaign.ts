import { randomUUID } from 'node:crypto';
import { EXIT } from '../../../src/errors.js';
import { longFlag, usageError } from '../../../src/options/option-spec.js';
import { TEST_OPTION_ROWS, type TestOptions } from '../../../src/options/test-options.js';
import { wallClock } from '../../../src/time/clock.js';
import { pluginsInUse } from '../../../runner/registry/registered.js';
import { notice, showProgress, type CliContext } from '../../../runner/shared/context.js';
import { andList, plural, shellWord } from '../../../runner/shared/text.js';
import { isDivisible, type SearchItem } from '../batch-item.js';
import type { Batch } from '../batch.js';
import { revisionIn } from '../ci-environment.js';
import { runBatch } from '../run-batch.js';
import { runChunksHere, threadsOf, type ChunkWork } from '../search-chunks.js';
import { parseAddress } from './address.js';
import { CAMPAIGNS, isSameVersion, mismatchText, readCampaigns, readWorkers, RENEW_MS } from './boards.js';
import type { Version } from './boards.js';
import { connect, WORKER_TIMEOUT_MS, type Queues } from './bull.js';
import { collectChunks, putChunks } from './collect-chunks.js';
import { buildDigest, decisiveOptions, digestOf, pluginsDigest } from './digests.js';
import { loadEntries, suitePath } from './entry.js';
import { REFUSALS, type Search } from './messages.js';
import { Searcher } from './searcher.js';

/** How many searches workers may be ahead of the campaign. */
const AHEAD = 200;

/** Runs a suite like `runBatch`, and shares its searches with the workers of the queue that its options name. */
export async function runCampaign(batch: Batch, configFile: string | undefined, context: CliContext): Promise<number> {
  const { queue = '', suite = '', revision, workerTimeout = WORKER_TIMEOUT_MS } = batch.options;
  const address = parseAddress(queue);
  const items = batch.items.filter(isDivisible);
  if (items.length === 0) {
    notice(context, 'The queue is not used: workers share only simulated searches that are expected to be valid.');
    return runBatch(batch, context);
  }
  const version = { build: buildDigest(), revision: revision ?? revisionIn(context) ?? '' };
  const searches = await searchesOf(items, suitePath(suite), configFile, version);
  using queues = await connect(address, workerTimeout, context);
  using campaign = new Campaign(queues, searches, version, configFile, context);
  const command = batch.command + (revision === undefined ? '' : ` --revision ${shellWord(revision)}`);
  const chunks = items.reduce((sum, item) => sum + item.search.chunks.length, 0);
  notice(context, `Sharing ${plural(chunks, 'chunk')} through ${address.label}.`);
  notice(context, `To continue after an interruption, run this with the same queue:\n    ${command}`);
  let code: number = EXIT.interrupted;
  try {
    await campaign.open();
    code = await runBatch({ ...batch, runChunks: (work) => campaign.run(work) }, context);
    return code;
  } finally {
    const isUnfinished = code === EXIT.interrupted || queues.isGone;
    // What cannot be removed now expires.
    await campaign.close(isUnfinished).catch(() => undefined);
    if (isUnfinished) notice(context, `To continue, run this with the same queue:\n    ${command}`);
  }
}

/** Describes the searches for workers, by the names of their items. Throws a usage error if workers would refuse. */
async function searchesOf(items: readonly SearchItem[], suite: string, config: string | undefined, version: Version) {
  const optionsOf = await loadEntries(suite, config);
  const plugins = pluginsDigest();
  return new Map(
    items.map(({ name, entry = name, options, search: { chunks } }) => {
      const { runs = 1, keepGoing = false, failFast = false } = options;
      const numbers = { suite, entry, runs, keepGoing, failFast };
      refuseOverrides(entry, options, optionsOf(numbers));
      const digests = { build: version.build, plugins, options: digestOf([decisiveOptions(options)]) };
      const identity = [version, name, numbers, digests, chunks.length, chunks.slice(0, 2)];
      const search: Search = { ...numbers, digests, queue: `faultline-${digestOf([JSON.stringify(identity)])}` };
      return [name, { search, chunks }];
    }),
  );
}

function refuseOverrides(entry: string, here: TestOptions, there: TestOptions | undefined): void {
  if (there !== undefined && decisiveOptions(here) === decisiveOptions(there)) return;
  const flags = TEST_OPTION_ROWS.flatMap(([key, row]) =>
    there && decisiveOptions({ ...here, [key]: there[key] }) !== decisiveOptions(here) ? longFlag(row) : [],
  );
  throw usageError(
    `${andList(flags) || 'an option'} would change the entry "${entry}", but flags and variables do not reach workers`,
    'Set it in the suite or in faultline.json, or run without the queue.',
  );
}

/** A campaign's notice, its queues and its own share of the work. */
class Campaign implements Disposable {
  readonly #id = `campaign-${randomUUID()}`;
  readonly #said = new Set<string>();
  /** The searches that have not ended, the current one first. */
  #open: readonly Search[];
  readonly #names: ReadonlySet<string>;
  readonly #timer = setInterval(() => void (this.#renewal ??= this.#renew()), RENEW_MS).unref();
  #renewal: Promise<void> | undefined;
  #searcher: Searcher | undefined;
  #workers = { count: 0, at: -Infinity };

  constructor(
    readonly queues: Queues,
    readonly searches: Awaited<ReturnType<typeof searchesOf>>,
    readonly version: Version,
    readonly configFile: string | undefined,
    readonly context: CliContext,
  ) {
    this.#open = [...searches.values()].map(({ search }) => search);
    this.#names = new Set(this.#open.map(({ queue }) => queue));
  }

  /** Puts all chunks in, so that workers are busy while this process shrinks a failure or runs a live entry. */
  async open(): Promise<void> {
    await this.#post();
    await this.#unpostAttempts(this.#id);
    for (const { search, chunks } of this.searches.values()) await putChunks(this.queues, search, chunks);
  }

  async run(work: ChunkWork): Promise<void> {
    const { search } = this.searches.get(work.item.name) ?? {};
    if (search === undefined) return runChunksHere(work);
    const others = this.#open.filter((other) => other !== search);
    const threads = threadsOf(work.item);
    if (this.#searcher?.settings.threads !== threads) {
      this.#searcher?.[Symbol.dispose]();
      this.#searcher = new Searcher({ threads, plugins: pluginsInUse(), configFile: this.configFile });
    }
    const { queues } = this;
    const searcher = this.#searcher;
    const stop = (): void => searcher[Symbol.dispose]();
    work.signal.addEventListener('abort', stop);
    try {
      this.#open = [search, ...others];
      await this.#post();
      const say = (text: string): void => this.#sayOnce(`${search.queue} ${text}`, text);
      await collectChunks(work, search, { queues, searcher, say, workers: () => this.#countWorkers(search) });
    } finally {
      work.signal.removeEventListener('abort', stop);
      this.#open = others;
      // Workers take no chunks of a search that is not on the board.
      await this.#renew();
    }
  }

  /** Removes everything, unless the finished chunks may be needed again. */
  async close(keepsAnswers: boolean): Promise<void> {
    this[Symbol.dispose]();
    await this.#renewal;
    this.#open = [];
    await this.#post();
    for (const name of this.#names) await (keepsAnswers ? this.queues.takeOut(name) : this.queues.remove(name));
    if (!keepsAnswers) await this.#unpostAttempts();
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    this.#searcher?.[Symbol.dispose]();
  }

  #post(): Promise<void> {
    const lists = { queues: [...this.#names], searches: this.#open.slice(0, AHEAD) };
    return this.queues.post(CAMPAIGNS, this.#id, { ...this.version, ...lists });
  }

  /** A server that is gone matters only when a search needs it. */
  async #renew(): Promise<void> {
    await this.#post().catch(() => undefined);
    this.#renewal = undefined;
  }

  /** Removes the notices of this campaign and its earlier attempts. A twin that is still running posts again. */
  async #unpostAttempts(except?: string): Promise<void> {
    for (const { id, queues } of await readCampaigns(this.queues))
      if (id !== except && queues.every((name) => this.#names.has(name))) await this.queues.unpost(CAMPAIGNS, id);
  }

  /** Counts the workers that take part, and says why others do not. */
  async #countWorkers({ queue, entry }: Search): Promise<number> {
    const at = wallClock().getTime();
    if (at - this.#workers.at < RENEW_MS / 2) return this.#workers.count;
    const all = await readWorkers(this.queues);
    const ours = all.filter((worker) => isSameVersion(worker, this.version));
    const reasons = ours.flatMap(({ refusals }) => refusals.find((each) => each.queue === queue)?.reason ?? []);
    for (const reason of reasons) this.#sayOnce(reason, `A worker refuses ${entry}, because ${REFUSALS[reason]}.`);
    if (all.length === 0) this.#sayOnce('alone', 'No worker is there, so this machine works alone until one comes.');
    else if (ours.length === 0) {
      const who = all.length === 1 ? '1 worker waits,' : `${plural(all.length, 'worker')} wait, all`;
      this.#sayOnce('version', `${who} ${mismatchText(this.version, all)}`);
    }
    this.#workers = { count: ours.length - reasons.length, at };
    return this.#workers.count;
  }

  #sayOnce(key: string, text: string): void {
    if (this.#said.has(key)) return;
    this.#said.add(key);
    showProgress(this.context, '');
    notice(this.context, text);
  }
}
