import { dirname, join, resolve } from 'node:path/posix';
import { z } from 'zod';
import type { FileSystem } from '../../../src/internal.js';
import { compiledWhenHot } from '../compiled.js';
import { SERVER_EXIT, ServerError } from '../failure.js';
import { crc32c } from './crc32c.js';
import { DurableCopy } from './durable-copy.js';
import { FILES, listData, pieceName, replaceDurably } from './files.js';

const REPLACE = 'Replace this node with one that has an empty disk and a new ID.';

const FORMAT = 3;

const identitySchema = compiledWhenHot(
  z.object({ format: z.literal(FORMAT), cluster: z.string(), node: z.int().min(1), incarnation: z.int().min(0) }),
);

/** The owner of a data folder. `incarnation` is 0 after `init` and increases with each start, so it is never reused. */
export interface Identity {
  readonly cluster: string;
  readonly node: number;
  readonly incarnation: number;
}

/** The dependencies needed to manage a data folder. */
export interface DataFolderTools {
  readonly files: FileSystem;
  /** Acquires a lock and returns a function that releases it. Throws a ServerError if another process holds it. */
  readonly lock: (path: string) => () => void;
}

/** A node's data folder, held by this process. */
export interface DataFolder {
  readonly files: FileSystem;
  readonly identity: Identity;
  readonly path: string;
  /** A copy of the data that would survive a power failure, if enabled. */
  readonly copy: DurableCopy | undefined;
  /** Releases the lock. */
  release(): void;
}

/**
 * Durably creates a new node's folder, with its identity and an empty log. This is a separate, one-time step because a
 * server could not otherwise distinguish a new node from one that has lost its disk. Throws a ServerError if the folder
 * is in use, already initialized, or not writable.
 */
export function initDataFolder({ files, lock }: DataFolderTools, path: string, cluster: string, node: number): void {
  try {
    makeDurably(files, resolve(path));
  } catch (error) {
    throw new ServerError(SERVER_EXIT.io, `cannot create --data ${path}: ${(error as Error).message}`);
  }
  const release = lock(join(path, 'lock'));
  try {
    if (hasIdentity(files, path))
      throw new ServerError(
        SERVER_EXIT.config,
        `${path} is already initialized. Start the node without init, or choose another --data folder.`,
      );
    if (hasLog(files, path))
      throw new ServerError(
        SERVER_EXIT.data,
        `${path} has a log but no ${FILES.identity}, so some of its data was lost. ${REPLACE}`,
      );
    files.open(join(path, pieceName(0)), 'a').close();
    // Write the identity last, because it marks the folder as initialized.
    replaceDurably(files, join(path, FILES.identity), Buffer.from(identityText({ cluster, node, incarnation: 0 })));
    files.syncFolder(path);
  } finally {
    release();
  }
}

/**
 * Opens and locks a node's folder, and increments its incarnation. `copyFolder` enables a DurableCopy. Throws a
 * ServerError if the folder is uninitialized, belongs to another node, is in use, has lost its log, is damaged, or is
 * not writable.
 */
export function openDataFolder(
  { files, lock }: DataFolderTools,
  path: string,
  cluster: string,
  node: number,
  copyFolder?: string,
): DataFolder {
  if (!hasIdentity(files, path)) throw new ServerError(SERVER_EXIT.data, noIdentity(files, path));
  const release = lock(join(path, 'lock'));
  try {
    const before = readIdentity(files, join(path, FILES.identity));
    if (before.cluster !== cluster || before.node !== node) {
      throw new ServerError(
        SERVER_EXIT.config,
        `${path} belongs to node ${before.node} of cluster ${before.cluster}, not to node ` +
          `${node} of cluster ${cluster}. Give each node its own folder.`,
      );
    }
    if (listData(files, path).pieces.length === 0)
      throw new ServerError(
        SERVER_EXIT.data,
        `${path} has lost its log. This node may have lost its promises and must not vote. ${REPLACE}`,
      );
    const copy = copyFolder === undefined ? undefined : DurableCopy.open(copyFolder, path);
    const identity: Identity = { cluster, node, incarnation: before.incarnation + 1 };
    replaceDurably(files, join(path, FILES.identity), Buffer.from(identityText(identity)));
    files.syncFolder(path);
    copy?.identity(identityText(identity));
    return { files, identity, path, copy, release };
  } catch (error) {
    release();
    throw error;
  }
}

/** Whether a folder has an identity file. */
export function hasIdentity(files: FileSystem, path: string): boolean {
  return files.exists(join(path, FILES.identity));
}

/** Returns the ID of the node that owns a folder. Throws ServerError. */
export function nodeIn(files: FileSystem, path: string): number {
  if (!hasIdentity(files, path)) throw new ServerError(SERVER_EXIT.data, noIdentity(files, path));
  return readIdentity(files, join(path, FILES.identity)).node;
}

function noIdentity(files: FileSystem, path: string): string {
  if (files.exists(path) && hasLog(files, path))
    return `${path} has a log but no ${FILES.identity}, so some of its data was lost. ${REPLACE}`;
  return (
    `${path} has no ${FILES.identity}: this node has lost its disk or was never ` +
    'initialized. For a new node, run "paxos-server init". An existing node may have ' +
    'lost its promises, so replace it with a node that has a new ID.'
  );
}

function hasLog(files: FileSystem, path: string): boolean {
  return listData(files, path).pieces.some((piece) => files.size(join(path, pieceName(piece))) > 0);
}

/**
 * Creates a folder and any missing parents, syncing each before the next. It also syncs the deepest existing one, which
 * an interrupted attempt may have left unsynced.
 */
function makeDurably(files: FileSystem, path: string): void {
  const above = dirname(path);
  if (!files.exists(path)) {
    makeDurably(files, above);
    files.makeFolder(path);
  }
  files.syncFolder(above);
}

/** Returns the single line of identity.json. It includes a checksum, so that a corrupted digit is detected. */
function identityText({ cluster, node, incarnation }: Identity): string {
  const fields = JSON.stringify({ format: FORMAT, cluster, node, incarnation });
  return `${fields.slice(0, -1)},"crc":${crc32c(Buffer.from(fields))}}\n`;
}

/** Throws a ServerError (data) unless the file exactly matches the output of `identityText`. */
function readIdentity(files: FileSystem, file: string): Identity {
  const text = files.read(file).toString('utf8');
  const parsed = identitySchema().safeParse(parseJson(text));
  if (!parsed.success || identityText(parsed.data) !== text) {
    throw new ServerError(SERVER_EXIT.data, `${file} is damaged or was written by another version. ${REPLACE}`);
  }
  const { cluster, node, incarnation } = parsed.data;
  return { cluster, node, incarnation };
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
