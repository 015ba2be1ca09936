/** Reads from a request of the kernel what it would change, before it is carried out. */
import * as fs from 'node:fs';
import type { CachedFolder } from './cached-folder.js';
import { addsPage, failureOf } from './failing-call.js';
import { ALLOCATE, NAME_AT, SET, type Request } from './fuse-calls.js';
import type { AskedChange } from './point-watch.js';
import { shown, type Entry, type Tree } from './tree.js';

/** Undefined if the request changes no name, size or data, makes none durable, or concerns a removed file. */
export function askedChange(request: Request, folder: CachedFolder): AskedChange | undefined {
  const { name = '' } = request;
  if (name in NAME_AT) return nameChange(request, name as keyof typeof NAME_AT, folder.tree);
  return fileChange(request, folder);
}

function nameChange(request: Request, call: keyof typeof NAME_AT, tree: Tree): AskedChange {
  const [name = '', newName = ''] = request.texts(NAME_AT[call]);
  const place = { folder: tree.get(request.entryId), name };
  const path = shown(place);
  if (call === 'rename' || call === 'rename2') {
    const to = shown({ folder: tree.get(request.u64(0)), name: newName });
    return { step: 'rename', path, to, hasData: true };
  }
  if (call !== 'remove') return { step: 'create', path, hasData: call === 'link' };
  const stats = fs.lstatSync(tree.pathAt(place));
  return { step: 'remove', path, hasData: stats.isFile() && stats.size > 0 };
}

function fileChange(request: Request, folder: CachedFolder): AskedChange | undefined {
  const { tree } = folder;
  const entry = tree.get(request.entryId);
  const place = tree.placeOf(entry);
  if (place === undefined && entry !== tree.root) return undefined;
  const path = shown(place);
  if (request.name === 'fsync' || request.name === 'fsyncdir') return syncOf(entry, path, folder);
  const room = tree.roomOf(entry);
  const step = stepOf(request, room.size);
  if (step === undefined) return undefined;
  if (request.name !== 'write') return { step, path, hasData: room.size > 0 };
  const { extent } = request;
  const { error } = failureOf(extent, room);
  return { step, path, hasData: true, bytes: extent.length, addsPage: addsPage(extent, room), error };
}

function syncOf(entry: Entry, path: string, folder: CachedFolder): AskedChange | undefined {
  const follows = folder.lastUnsyncedStep(entry);
  if (follows === undefined && folder.unsyncedPath(entry) === undefined) return undefined;
  return { step: 'sync', path, follows, hasData: true, mayOvertake: folder.mayOvertakeJournal(entry) };
}

function stepOf(request: Request, size: number): AskedChange['step'] | undefined {
  const { name } = request;
  if (name === 'write') {
    const coversAll = request.u64(8) === 0 && size > 0 && request.u32(16) > size;
    return coversAll ? 'overwrite' : 'write';
  }
  if (name === 'fallocate') {
    const mode = request.u32(24);
    if ((mode & ALLOCATE.zeros) !== 0) return 'write';
    return (mode & ALLOCATE.keepSize) === 0 && request.u64(8) + request.u64(16) > size ? 'extend' : undefined;
  }
  const newSize = name === 'setattr' && (request.u32(0) & SET.size) !== 0 ? request.u64(16) : size;
  if (newSize === size) return undefined;
  return newSize < size ? 'truncate' : 'extend';
}
