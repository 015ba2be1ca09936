import {
  gen,
  passedBy,
  SCAN,
  type Generator,
  type KeyFamily,
  type OpDraft,
  type RecordedScan,
} from '../../../src/internal.js';
import { mostRowsOf, scanOf } from './family.js';

/** Reads a whole family, page by page. `untilOk` repeats one scan until it succeeds. */
export function wholeScan(family: KeyFamily, backward: boolean, untilOk: (scan: () => OpDraft) => Generator) {
  const limit = mostRowsOf(family);
  const page = (from: number, to: number): Generator =>
    from < to ? untilOk(() => scanOf(family, { from, to, limit, backward })) : gen.fromArray([]);
  return gen.onUpdate(page(0, family.count), (rest, { type, f, value }) => {
    if (type !== 'ok' || f !== SCAN) return rest;
    const scan = value as RecordedScan;
    const passed = passedBy(scan);
    const [from, to] = backward ? [scan.from, passed.from] : [passed.to, scan.to];
    // A wrong last row must not make the scan endless.
    return to - from < scan.to - scan.from ? page(from, to) : gen.fromArray([]);
  });
}
