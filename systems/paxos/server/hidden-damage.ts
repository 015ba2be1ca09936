/** The switchable bugs that make recovery overlook damage. Each rewrites the files so that they seem intact. */
import { join } from 'node:path/posix';
import type { FileSystem } from '../../../src/internal.js';
import { crc32c } from '../../shared/disk/crc32c.js';
import { FILES, listData, pieceName, snapshotName, withFile } from '../../shared/disk/files.js';
import { encodeRecord, HEADER_BYTES, scanLog, TYPE_END, TYPE_PART } from '../../shared/disk/wal-format.js';
import { emptySnapshot } from '../core/index.js';
import { readSnapshot } from './snapshot-file.js';

export function hideDamage(files: FileSystem, folder: string, bugs: readonly string[]): void {
  if (bugs.includes('wal-truncate-on-bad-crc')) truncateAtDamage(files, folder);
  if (bugs.includes('wal-no-crc')) acceptDamage(files, folder);
  if (bugs.includes('bad-snapshot-loads-empty')) emptyDamagedSnapshot(files, folder);
}

/** Implements wal-truncate-on-bad-crc by discarding everything from the first bad record onward. */
function truncateAtDamage(files: FileSystem, folder: string): void {
  const { pieces } = listData(files, folder);
  const bad = pieces.find((piece) => scanLog(files.read(join(folder, pieceName(piece)))).kind !== 'whole');
  if (bad === undefined) return;
  const path = join(folder, pieceName(bad));
  const { records } = scanLog(files.read(path));
  withFile(files.open(path, 'r+'), (file) => file.truncate(records.at(-1)?.end ?? 0));
  for (const later of pieces.filter((piece) => piece > bad)) files.remove(join(folder, pieceName(later)));
  files.remove(join(folder, FILES.mark));
}

/** Implements wal-no-crc by rewriting every checksum to match its record. */
function acceptDamage(files: FileSystem, folder: string): void {
  for (const piece of listData(files, folder).pieces) {
    const path = join(folder, pieceName(piece));
    const bytes = files.read(path);
    for (let at = 0; at + HEADER_BYTES <= bytes.length;) {
      const end = at + HEADER_BYTES + bytes.readUInt32BE(at);
      if (end > bytes.length) break;
      bytes.writeUInt32BE(crc32c(bytes, at + 8, end), at + 4);
      at = end;
    }
    withFile(files.open(path, 'w'), (file) => file.write(bytes));
  }
}

/** Implements bad-snapshot-loads-empty. Both ends of a snapshot state its slot, so that usually survives. */
function emptyDamagedSnapshot(files: FileSystem, folder: string): void {
  const newest = listData(files, folder).snapshots.at(-1);
  if (newest === undefined) return;
  const path = join(folder, snapshotName(newest));
  if (typeof readSnapshot(files, path) !== 'string') return;
  const slot = Number(/"slot":(\d+),/.exec(files.read(path).toString('latin1'))?.[1]);
  if (Number.isNaN(slot)) return;
  const parts = emptySnapshot(slot).map((part, i) => encodeRecord(i + 1, TYPE_PART, part));
  const end = encodeRecord(parts.length + 1, TYPE_END, JSON.stringify({ slot, parts: parts.length }));
  withFile(files.open(path, 'w'), (file) => file.write(Buffer.concat([...parts, end])));
}
