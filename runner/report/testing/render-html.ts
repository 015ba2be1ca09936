import { History } from '../../../src/history/history.js';
import type { Op } from '../../../src/history/op.js';
import { AnalyzedHistory } from '../../analysis/analyzed-history.js';
import { renderReport, type ReportInput } from '../html/render.js';

/** A run whose events are in an array. */
export interface RecordedRun extends ReportInput {
  readonly ops: readonly Op[];
}

export function renderHtml(input: RecordedRun): string {
  return renderReport(input, AnalyzedHistory.forReport(History.from(input.ops), input.plan)).page;
}
