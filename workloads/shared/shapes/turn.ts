/** Chooses the next operation of a shape. */
import { keyIn, keysIn, numberAt, type KeyRun, type OpDraft } from '../../../src/internal.js';
import { mostSteps, type BatchLimits } from './batch-limits.js';
import { changeOf, livingIn, mostRowsOf, numberAtPosition, roomIn, runAt, scanOf, type Family } from './family.js';
import type { Scale, Volume } from './scale.js';
import { spread, type Action, type Shape } from './shape.js';

export interface Setting {
  readonly scale: Scale;
  /** Its family is up to date. */
  readonly shape: Shape;
  readonly families: readonly Family[];
  readonly mayChange: boolean;
  /** The volume that the load may still have. */
  readonly left: Volume;
  readonly limits: BatchLimits;
  /** While changes fail, batches would only use up the volume. */
  readonly isFailing: boolean;
  readonly nextValue: number;
  /** Returns a further uniform number in [0, 1) at each call. */
  readonly draw: () => number;
}

export interface Turn {
  readonly op: OpDraft;
  readonly volume: Volume;
  /** For a change: its family afterward, and the number of values that it uses up. */
  readonly family?: Family;
  readonly values?: number;
}

const NOTHING: Volume = { keys: 0, bytes: 0 };
/** What a request adds to each key and its value. */
const STEP_BYTES = 60;
/** Values are on average this much shorter than the longest of their family. */
const MEAN_SHARE = 1 / 4;
/** A batch changes at most this share of a family, so that small families leave most of the volume to large ones. */
const BATCH_SHARE = 1 / 4;
/** A row of a scan costs this share of a change. */
const ROW_SHARE = 1 / 8;
/** The share of the scans that cover a whole family. The others reach up to this many keys to each side of one. */
const SCANS = { whole: 0.4, reach: 1000 };

export function nextTurn(setting: Setting): Turn {
  const { scale, shape, mayChange, left, draw } = setting;
  const { family, weights } = shape;
  // Large values use up the bytes, which must not keep a store of small ones from growing.
  const hasVolume = left.keys > 0 && (left.bytes > 0 || family.valueBytes === 0);
  const isPossible: Readonly<Record<Action, boolean>> = {
    add: mayChange && hasVolume && roomIn(family, scale) > 0,
    overwrite: mayChange && hasVolume && livingIn(family) > 0,
    delete: mayChange && hasVolume && livingIn(family) > 0,
    read: true,
    scan: hasVolume,
  };
  const [failed] = family.failed;
  if (failed !== undefined && mayChange && hasVolume) return repetition(failed, setting);
  const actions = (Object.keys(weights) as Action[]).filter((action) => isPossible[action]);
  let rest = draw() * actions.reduce((sum, action) => sum + weights[action], 0);
  const action = actions.find((each) => (rest -= weights[each]) < 0) ?? 'read';
  if (action === 'read') return read(setting);
  return action === 'scan' ? scan(setting) : change(action, setting);
}

function change(action: Action, setting: Setting): Turn {
  const { scale, shape, nextValue, draw } = setting;
  const { family, isMixed, weights } = shape;
  const size = batchSize(setting);
  const living = livingIn(family);
  if (action === 'overwrite') {
    const count = Math.min(size, living);
    const position = family.deleted + Math.floor(draw() * (living - count + 1));
    return changing(family, [runAt(family, position, count, nextValue)], scale);
  }
  const other = action === 'add' ? 'delete' : 'add';
  const ofOther = isMixed && weights[other] > 0 ? Math.floor((draw() * size) / 2) : 0;
  const adds = Math.min(roomIn(family, scale), action === 'add' ? size - ofOther : ofOther);
  const deletes = Math.min(living, action === 'add' ? ofOther : size - ofOther);
  const runs = [runAt(family, family.written, adds, nextValue), runAt(family, family.deleted, deletes, null)];
  const advanced = { ...family, written: family.written + adds, deleted: family.deleted + deletes };
  return changing(
    advanced,
    runs.filter(({ count }) => count > 0),
    scale,
  );
}

/** Makes as much of a failed change again as fits into one batch. */
function repetition(failed: KeyRun, setting: Setting): Turn {
  const { scale, shape, nextValue } = setting;
  const { family } = shape;
  const count = Math.min(failed.count, batchSize(setting));
  const rest =
    count === failed.count ? [] : [{ ...failed, first: numberAt(failed, count, family), count: failed.count - count }];
  const run = { ...failed, count, value: failed.value === null ? null : nextValue };
  return changing({ ...family, failed: [...rest, ...family.failed.slice(1)] }, [run], scale);
}

/** Half of the batches are nearly full, because those build up a large store. */
function batchSize({ scale, shape: { family, batch }, limits, isFailing, left, draw }: Setting): number {
  if (isFailing) return 1;
  const fitting = scale.requestBytes / (STEP_BYTES + family.name.length + family.valueBytes);
  const most = Math.max(
    1,
    Math.floor(Math.min(batch, BATCH_SHARE * family.count, fitting, mostSteps(limits, family), left.keys)),
  );
  return draw() < 0.5 ? spread(most, draw()) : most - Math.floor((draw() * most) / 2);
}

function changing(family: Family, runs: readonly KeyRun[], scale: Scale): Turn {
  const keys = keysIn(runs);
  const values = keysIn(runs.filter(({ value }) => value !== null));
  return {
    op: changeOf(family, runs, scale),
    volume: { keys, bytes: values * family.valueBytes * MEAN_SHARE },
    family: { ...family, openWrites: family.openWrites + Number(values > 0) },
    values,
  };
}

function read(setting: Setting): Turn {
  const family = familyToRead(setting);
  return { op: { f: 'read', key: keyIn(family, numberToRead(family, setting)), value: null }, volume: NOTHING };
}

function scan(setting: Setting): Turn {
  const { left, draw } = setting;
  const family = familyToRead(setting);
  const near = numberToRead(family, setting);
  const reach = draw() < SCANS.whole ? () => family.count : () => spread(SCANS.reach, draw());
  const from = Math.max(0, near + 1 - reach());
  const to = Math.min(family.count, near + reach());
  const limit = spread(Math.ceil(Math.min(mostRowsOf(family), left.keys)), draw());
  const keys = ROW_SHARE * Math.min(limit, to - from, family.written - family.deleted);
  return {
    op: scanOf(family, { from, to, limit, backward: draw() < 0.5 }),
    volume: { keys, bytes: keys * family.valueBytes * MEAN_SHARE },
  };
}

/** Most reads go to the families of earlier shapes, which the system has had time to flush, compact or lose. */
function familyToRead({ shape, families, draw }: Setting): Family {
  return draw() < 0.4 ? shape.family : (families.at(-spread(families.length, draw())) ?? shape.family);
}

/** A key that was deleted, one that was written, or any key, which may well be missing. */
function numberToRead(family: Family, { draw }: Setting): number {
  const { deleted, written, count } = family;
  const choices = [deleted, deleted, written, count].filter((end) => end > 0);
  const end = choices[Math.floor(draw() * choices.length)] ?? count;
  return numberAtPosition(family, Math.floor(draw() * end));
}
