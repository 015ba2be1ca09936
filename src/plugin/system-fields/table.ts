/**
 * The table of a system's fields, in five parts. The types `System` and `SystemDraft`, the validation of adapters and
 * client files, the way in which both combine, and the reference all follow from it.
 */
import { behaviorFields } from './behavior.js';
import { clientFields } from './client.js';
import { controlFields } from './controls.js';
import type { Field } from './field.js';
import { nodeFields } from './nodes.js';
import { promiseFields } from './promises.js';

/** The parts take the types that refer to a system in turn as parameters. `SystemTable` fills them in. */
export type Table<Options, Run, ClientAdapter, Members> = ReturnType<typeof nodeFields<Options, Run>> &
  ReturnType<typeof clientFields<Options, ClientAdapter>> &
  ReturnType<typeof controlFields<Run, Members>> &
  ReturnType<typeof promiseFields<Options>> &
  ReturnType<typeof behaviorFields<Options>>;

export type NodeField = keyof ReturnType<typeof nodeFields>;

/** The parts, by the names of their files. */
export const SYSTEM_PARTS = {
  nodes: nodeFields(),
  client: clientFields(),
  controls: controlFields(),
  promises: promiseFields(),
  behavior: behaviorFields(),
};

export const SYSTEM_FIELDS: Readonly<Record<string, Field>> = Object.fromEntries(
  Object.values(SYSTEM_PARTS).flatMap((part) => Object.entries(part)),
);

export const REQUIRED_FIELDS = ['name', 'workloads', 'start', 'client'] as const;
