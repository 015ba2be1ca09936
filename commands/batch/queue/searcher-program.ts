/** The process that loads a suite and searches its chunks. It knows nothing of the queue: see searcher.ts. */
import { messageOf } from '../../../src/errors.js';
import { usePlugins } from '../../../runner/registry/registered.js';
import { Pool } from '../../search/pool.js';
import type { SearchItem } from '../batch-item.js';
import { searchChunk } from '../search-chunks.js';
import { buildDigest, decisiveOptions, digestOf, pluginsDigest } from './digests.js';
import { loadEntries, planSearch } from './entry.js';
import type { Search } from './messages.js';
import type { Outcome, Request, SearcherSettings } from './searcher.js';

// The parent decides what a signal means. Without it, this process ends at once, whatever its threads are doing.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => undefined);
const die = (): void => void process.kill(process.pid, 'SIGKILL');
process.on('disconnect', die);
if (!process.connected) die();

const settings = JSON.parse(process.argv[2] ?? '') as SearcherSettings;
const build = buildDigest();
const never = new AbortController().signal;
const items = new Map<string, Promise<SearchItem | Outcome>>();
const halted = new Set<number>();
let loading: ReturnType<typeof loadEntries> | undefined;
let loadedPlugins: string | undefined;
let pool: Pool | undefined;

async function prepare(search: Search): Promise<SearchItem | Outcome> {
  if (build !== search.digests.build) return { refusal: 'build' };
  try {
    loading ??= usePlugins(settings.plugins).then(() => loadEntries(search.suite, settings.configFile));
    const options = (await loading)(search);
    loadedPlugins ??= pluginsDigest();
    if (options === undefined || digestOf([decisiveOptions(options)]) !== search.digests.options)
      return { refusal: 'options' };
    if (loadedPlugins !== search.digests.plugins) return { refusal: 'plugins' };
    return (await planSearch(search.entry, options, never)) ?? { refusal: 'options' };
  } catch (error) {
    return { refusal: 'suite', detail: messageOf(error) };
  }
}

async function perform({ id, search, chunk }: Request): Promise<Outcome> {
  if (!items.has(search.queue)) items.set(search.queue, prepare(search));
  const item = await items.get(search.queue);
  if (item === undefined || !('search' in item)) return item ?? { refusal: 'suite' };
  pool ??= new Pool(settings.threads);
  let hasRun = false;
  // Even the shortest budget must test something.
  const enough = (): boolean => hasRun && halted.has(id);
  const result = await searchChunk(item, chunk, { pool, signal: never, enough, onRun: () => (hasRun = true) });
  // Each new thread reads the plug-ins again.
  return pluginsDigest() === loadedPlugins ? { result } : { refusal: 'plugins' };
}

process.on('message', (request: Request | { readonly halt: number }) => {
  if ('halt' in request) return void halted.add(request.halt);
  void perform(request)
    .catch((error: unknown) => ({ error: messageOf(error) }))
    .then((outcome) => process.send?.({ id: request.id, outcome }, undefined, {}, () => halted.delete(request.id)));
});
