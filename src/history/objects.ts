/** What the keys and values of the object-store workloads mean to their load, their checker and the S3 client. */
import type { Key } from './op.js';

/** The parts of the load, each with the promise that it tests. A key begins with its part, as in `overwrite/k3`. */
export const OBJECT_PROMISES = {
  overwrite: 'read after write',
  delete: 'read after delete',
  'if-match': 'If-Match',
  create: 'create if absent',
  list: 'list after write',
  'if-deleted': 'If-Match after delete',
} as const;

export type ObjectPart = keyof typeof OBJECT_PROMISES;

/** The error code of a conditional write that the store refuses as not implemented. */
export const CONDITION_REFUSED = 'precondition-not-implemented';

export function objectPartOf(key: Key | undefined): ObjectPart | undefined {
  const [first = ''] = String(key).split('/');
  return Object.hasOwn(OBJECT_PROMISES, first) ? (first as ObjectPart) : undefined;
}

/** How an object is uploaded. */
export interface ObjectShape {
  readonly name: string;
  readonly bytes: number;
  /** For a multipart upload, the size of every part but the last. */
  readonly partBytes?: number;
}

const MEBIBYTE = 2 ** 20;
/** The least size that S3 allows for a part that is not the last. */
const PART_BYTES = 5 * MEBIBYTE;
export const LARGEST_OBJECT_BYTES = PART_BYTES + 1000;

const SMALL: ObjectShape = { name: 'small object', bytes: 200 };
/**
 * Stores keep small objects with their metadata, and large ones in files or blocks. An upload with one part takes the
 * path of multipart uploads at little cost. Every nth value gets each shape, and the periods have no common divisor.
 */
const RARE_SHAPES: readonly (readonly [every: number, shape: ObjectShape])[] = [
  [199, { name: 'large multipart upload', bytes: LARGEST_OBJECT_BYTES, partBytes: PART_BYTES }],
  [41, { name: 'large object', bytes: MEBIBYTE + 1000 }],
  [13, { name: 'small multipart upload', bytes: 10_000, partBytes: PART_BYTES }],
];

export const RARE_SHAPE_NAMES = RARE_SHAPES.map(([, { name }]) => name);

/** A value stands for the contents of an object, and decides its size. Those of the final phase are negative. */
export function shapeOf(value: number): ObjectShape {
  const rare = value > 0 ? RARE_SHAPES.find(([every]) => value % every === 0) : undefined;
  return rare?.[1] ?? SMALL;
}
