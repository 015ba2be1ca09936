import { z } from 'zod';
import type { Disk } from '../../../src/internal.js';
import { DONE, request, type Calls, type Handlers } from '../helpers/requests.js';

/** The part of a disk that reads and changes files. */
export type DiskFiles = Pick<Disk, keyof typeof FILE_REQUESTS>;

const path = z.string();
const byteCount = z.int().min(0);

/** Requests about a node's data folder, to the agent in a holder or the keeper on a host. Bytes travel as Base64. */
export const FILE_REQUESTS = {
  list: request({}, z.array(z.object({ path, bytes: z.number(), modifiedMs: z.number().optional() })).readonly()),
  read: request({ path, at: byteCount.optional(), length: byteCount.optional() }, z.string()),
  patch: request({ path, at: byteCount, base64: z.string() }, DONE),
  truncate: request({ path, length: byteCount }, DONE),
  rename: request({ from: path, to: path }, DONE),
  replace: request({ from: path, to: path, keep: z.array(path).readonly() }, DONE),
  space: request({}, z.object({ freeBytes: z.number(), totalBytes: z.number() }).nullable()),
};

/** Serves these requests from a data folder. */
export function fileHandlers(files: DiskFiles): Handlers<typeof FILE_REQUESTS> {
  return {
    list: () => files.list(),
    read: async ({ path, at, length }) => (await files.read(path, at, length)).toString('base64'),
    patch: ({ path, at, base64 }) => files.patch(path, at, Buffer.from(base64, 'base64')),
    truncate: ({ path, length }) => files.truncate(path, length),
    rename: ({ from, to }) => files.rename(from, to),
    replace: ({ from, to, keep }) => files.replace(from, to, keep),
    space: async () => (await files.space?.()) ?? null,
  };
}

/** A data folder that is reached through a helper program. */
export function remoteFiles(helper: Calls<typeof FILE_REQUESTS>): DiskFiles {
  return {
    list: () => helper.list(),
    read: async (path, at, length) => Buffer.from(await helper.read({ path, at, length }), 'base64'),
    patch: (path, at, bytes) => helper.patch({ path, at, base64: bytes.toString('base64') }),
    truncate: (path, length) => helper.truncate({ path, length }),
    rename: (from, to) => helper.rename({ from, to }),
    replace: (from, to, keep) => helper.replace({ from, to, keep }),
    space: async () => (await helper.space()) ?? undefined,
  };
}
