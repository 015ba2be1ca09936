import { stepsOf } from '../../../src/history/changes.js';
import { stepKeyName, type ShardsNote } from '../../../src/history/notes.js';
import type { System } from '../../../src/plugin/system.js';
import type { Recorder, Unrecorded } from './recorder.js';

/** Notes on which shards the keys of transactions are, at their first use and after each move. */
export class ShardNotes {
  readonly #noted = new Map<string, string | null>();

  constructor(
    private readonly system: Pick<System, 'shardOf'>,
    private readonly recorder: Recorder,
  ) {}

  /** Call it before the event is recorded, so that the note comes first. */
  observe(event: Unrecorded): void {
    if (this.system.shardOf === undefined || event.type === 'invoke') return;
    const changes: Record<string, string | null> = {};
    for (const [, name] of stepsOf(event) ?? []) {
      const key = stepKeyName(event.key, name);
      const shard = this.system.shardOf(event.key, name) ?? null;
      if (shard !== (this.#noted.get(key) ?? null)) changes[key] = shard;
      this.#noted.set(key, shard);
    }
    if (Object.keys(changes).length > 0) this.recorder.note('monitor', 'shards', changes satisfies ShardsNote);
  }
}
