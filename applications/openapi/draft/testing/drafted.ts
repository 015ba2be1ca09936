import { expect } from 'vitest';
import type { DraftOptions } from '../draft.js';
import { FakeApi, play } from './fake-api.js';

/** Drafts on one copy of an API, and plays the file on another, whose ids differ. */
export async function drafted(build: (api: FakeApi, firstId: number) => void, options: Partial<DraftOptions> = {}) {
  const [first, second] = [new FakeApi(), new FakeApi()];
  build(first, 1);
  build(second, 500);
  const draft = await first.draft(options);
  expect(draft.text.split('\n').filter((line) => line.length > 120)).toEqual([]);
  return { ...draft, actions: await play(draft.text, second, 104), sent: second.requests };
}
