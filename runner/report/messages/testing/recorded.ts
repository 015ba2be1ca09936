import type { Op } from '../../../../src/history/op.js';
import { AnalyzedHistory } from '../../../analysis/analyzed-history.js';
import type { StoredAnomaly } from '../../../store/schema.js';
import type { MessagesInput } from '../input.js';
import { messagesHtml, type MessagesOptions } from '../render.js';
import { storyOf, type Story } from '../story.js';

/** The input of a message diagram, with the events of its run. */
export interface RecordedInput extends MessagesInput {
  readonly ops: readonly Op[];
}

export function storyIn(input: RecordedInput, anomaly: StoredAnomaly | undefined): Story {
  return storyOf(input, anomaly, AnalyzedHistory.from(input.ops));
}

export function messagesPage(input: RecordedInput, options: MessagesOptions): string {
  return messagesHtml(input, options, AnalyzedHistory.from(input.ops));
}
