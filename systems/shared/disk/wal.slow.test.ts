import fc from 'fast-check';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, describe, expect, it } from 'vitest';
import { z } from 'zod';
import { crc32c } from './crc32c.js';
import { initDataFolder, openDataFolder } from './data-folder.js';
import type { DurableCopy } from './durable-copy.js';
import { FILES, pieceName } from './files.js';
import { lock } from './lock.js';
import { encodeMark } from './mark.js';
import { nodeFiles } from './node-files.js';
import { encodeRecord, HEADER_BYTES, MAX_PAYLOAD_BYTES, payloadsOf, scanLog, TYPE_RECORDS } from './wal-format.js';
import { Wal, type OpenedWal } from './wal.js';

const folder = mkdtempSync(join(tmpdir(), 'faultline-wal-'));
afterAll(() => rmSync(folder, { recursive: true }));
const tools = { files: nodeFiles, lock };
let files = 0;
const freshPath = (): string => join(folder, `f${files++}`);
/** A folder with an empty log. */
const freshLog = (): string => {
  const path = freshPath();
  mkdirSync(path);
  writeFileSync(fileOf(path), '');
  return path;
};
const fileOf = (path: string, piece = 0): string => join(path, pieceName(piece));
const markOf = (path: string): string => join(path, FILES.mark);

/** The log does not care what its records mean. */
type WalRecord = Record<string, unknown>;
const walRecordsSchema = z.array(z.record(z.string(), z.unknown()));

const record = fc.oneof(
  fc
    .record({ round: fc.nat(1000), node: fc.integer({ min: 1, max: 5 }) })
    .map((ballot): WalRecord => ({ type: 'promised', ballot })),
  fc.record({ slot: fc.integer({ min: 1, max: 1000 }), value: fc.string() }).map(({ slot, value }): WalRecord => ({
    type: 'accepted',
    slot,
    ballot: { round: 1, node: 1 },
    command: { kind: 'operation', op: { f: 'write', key: 'k', value } },
  })),
);
const batches = fc.array(fc.array(record, { minLength: 1, maxLength: 3 }), { minLength: 1, maxLength: 6 });

function encode(all: readonly (readonly WalRecord[])[]): Buffer {
  return Buffer.concat(all.map((records, i) => encodeRecord(i + 1, TYPE_RECORDS, JSON.stringify(records))));
}

function reopen(path: string): OpenedWal<WalRecord> {
  const opened = Wal.open<WalRecord>(path, {
    files: nodeFiles,
    sleep,
    sync: true,
    from: 0,
    schema: walRecordsSchema,
    onDurable: () => undefined,
    onFull: () => undefined,
    onFailure: (error) => {
      throw error;
    },
  });
  opened.wal.close();
  return opened;
}

describe('crc32c', () => {
  it('returns the standard check value', () => {
    expect(crc32c(Buffer.from('123456789'))).toBe(0xe3069283);
  });
});

describe('the write-ahead log', () => {
  it('returns what was durable across restarts, and syncs concurrent writes together', async () => {
    const path = freshLog();
    const expected: WalRecord[] = [];
    for (let life = 0; life < 3; life++) {
      const durable: number[] = [];
      await new Promise<void>((resolve, reject) => {
        const { wal, records } = Wal.open<WalRecord>(path, {
          files: nodeFiles,
          sleep,
          sync: true,
          from: 0,
          schema: walRecordsSchema,
          onDurable: (upTo) => {
            durable.push(upTo);
            if (upTo === 50) resolve();
          },
          onFull: () => undefined,
          onFailure: reject,
        });
        expect(records).toEqual(expected);
        for (let lsn = 1; lsn <= 50; lsn++) {
          const one: WalRecord = { type: 'promised', ballot: { round: life * 100 + lsn, node: 1 } };
          expected.push(one);
          wal.append(lsn, [one]);
        }
        expect(wal.counters.writes).toBe(50);
      });
      expect(durable.length).toBeLessThan(10);
      expect([...durable].sort((a, b) => a - b)).toEqual(durable);
    }
    expect(reopen(path).records).toEqual(expected);
  });

  it('treats truncation at any byte as a torn tail, keeps complete records, and continues', () => {
    fc.assert(
      fc.property(batches, fc.nat(), (all, at) => {
        const bytes = encode(all);
        const cut = bytes.subarray(0, at % bytes.length);
        const whole = all.filter((_, i) => encode(all.slice(0, i + 1)).length <= cut.length);
        const path = freshLog();
        writeFileSync(fileOf(path), cut);
        const { records, tornBytes } = reopen(path);
        expect(records).toEqual(whole.flat());
        expect(tornBytes).toBe(cut.length - encode(whole).length);
        expect(readFileSync(fileOf(path)).length).toBe(encode(whole).length);
      }),
      { numRuns: 60 },
    );
  });

  it('detects a flipped bit as corruption if valid records follow, and as a torn write otherwise', () => {
    fc.assert(
      fc.property(batches, fc.nat(), fc.integer({ min: 0, max: 7 }), (all, at, bit) => {
        const bytes = encode(all);
        const index = at % bytes.length;
        bytes[index] = (bytes[index] ?? 0) ^ (1 << bit);
        const hit = all.findIndex((_, i) => encode(all.slice(0, i + 1)).length > index);
        const scan = scanLog(bytes);
        expect(scan.records.length).toBe(hit);
        expect(scan.kind).toBe(hit === all.length - 1 ? 'torn' : 'corrupt');
      }),
      { numRuns: 300 },
    );
  });

  it('rejects a corrupt file with advice, and leaves it untouched', () => {
    const path = freshLog();
    const bytes = encode([[{ type: 'chosen', upTo: 1 }], [{ type: 'chosen', upTo: 2 }]]);
    bytes[20] = 0;
    writeFileSync(fileOf(path), bytes);
    expect(() => reopen(path)).toThrow(/corrupt.*Replace it with a node/s);
    expect(readFileSync(fileOf(path))).toEqual(bytes);
  });
});

/** Appends one batch after the other; resolves when the last is durable. The log stays open, as after SIGKILL. */
async function write(
  path: string,
  all: readonly (readonly WalRecord[])[],
  more: { readonly sync?: boolean; readonly copy?: DurableCopy } = {},
): Promise<Wal<WalRecord>> {
  return new Promise((resolve, reject) => {
    const { wal } = Wal.open<WalRecord>(path, {
      files: nodeFiles,
      sleep,
      sync: true,
      from: 0,
      schema: walRecordsSchema,
      ...more,
      onDurable: (upTo) => {
        if (upTo === all.length) resolve(wal);
      },
      onFull: () => undefined,
      onFailure: reject,
    });
    for (const [i, records] of all.entries()) wal.append(i + 1, records);
  });
}

describe('a write that exceeds the record size limit', () => {
  const large = (slot: number): WalRecord => ({
    type: 'accepted',
    slot,
    ballot: { round: 1, node: 1 },
    command: { kind: 'operation', op: { f: 'write', key: 'k', value: 'x'.repeat(1024 * 1024) } },
  });

  it('is split into several records and recovered in order', async () => {
    const path = freshLog();
    const effect = Array.from({ length: 70 }, (_, i) => large(i + 1));
    await write(path, [[{ type: 'chosen', upTo: 0 }], effect, [{ type: 'chosen', upTo: 70 }]]);
    const { records, tornBytes } = reopen(path);
    expect(tornBytes).toBe(0);
    expect(records.map((each) => (each.type === 'accepted' ? each.slot : each.type))).toEqual([
      'chosen',
      ...effect.map((_, i) => i + 1),
      'chosen',
    ]);
    expect(scanLog(readFileSync(fileOf(path))).records.length).toBe(4);
  });

  it('is split exactly at the limit, and rejected if it cannot be split', () => {
    const half = (more: number): string => 'x'.repeat(MAX_PAYLOAD_BYTES / 2 + more);
    // Two texts with quotes, brackets and a comma: 7 bytes.
    expect(payloadsOf([half(0), half(-7)]).map((payload) => payload.length)).toEqual([MAX_PAYLOAD_BYTES]);
    expect(payloadsOf([half(0), half(-6)]).length).toBe(2);
    expect(payloadsOf([])).toEqual(['[]']);
    expect(encodeRecord(1, TYPE_RECORDS, 'x'.repeat(MAX_PAYLOAD_BYTES)).length).toBe(HEADER_BYTES + MAX_PAYLOAD_BYTES);
    expect(() => encodeRecord(1, TYPE_RECORDS, 'x'.repeat(MAX_PAYLOAD_BYTES + 1))).toThrow(/above the limit/);
  });
});

describe('unsynced data from an earlier incarnation', () => {
  it('is rewritten before use, because it may exist only in the page cache', () => {
    const path = freshLog();
    const promised = (round: number): WalRecord => ({ type: 'promised', ballot: { round, node: 1 } });
    const long: WalRecord = {
      type: 'accepted',
      slot: 1,
      ballot: { round: 1, node: 1 },
      command: { kind: 'operation', op: { f: 'write', key: 'k', value: 'x'.repeat(8 * 4096) } },
    };
    const whole = [[promised(1)], [long], [promised(2)]];
    writeFileSync(fileOf(path), encode(whole.slice(0, 1)));
    reopen(path);
    const before = statSync(fileOf(path), { bigint: true }).mtimeNs;
    reopen(path);
    // Everything is marked as durable, so nothing is rewritten.
    expect(statSync(fileOf(path), { bigint: true }).mtimeNs).toBe(before);
    writeFileSync(fileOf(path), encode(whole));
    const past = new Date(1_000_000_000_000);
    utimesSync(fileOf(path), past, past);
    reopen(path);
    expect(statSync(fileOf(path)).mtimeMs).toBeGreaterThan(past.getTime());
    expect(readFileSync(fileOf(path)).equals(encode(whole))).toBe(true);
  });
});

describe('the durability mark', () => {
  it('makes recovery reject damage before it and truncate damage after it', async () => {
    await fc.assert(
      fc.asyncProperty(
        batches,
        fc.uint8Array({ maxLength: 60 }),
        fc.nat(),
        fc.nat({ max: 7 }),
        fc.boolean(),
        async (all, tail, at, bit, cut) => {
          const path = freshLog();
          await write(path, all);
          const bytes = readFileSync(fileOf(path));
          writeFileSync(fileOf(path), Buffer.concat([bytes, tail]));
          const { records, tornBytes } = reopen(path);
          expect(records).toEqual(all.flat());
          expect(tornBytes).toBe(tail.length);
          const place = at % bytes.length;
          const damaged = cut
            ? bytes.subarray(0, place)
            : Buffer.from(bytes.map((byte, i) => (i === place ? byte ^ (1 << bit) : byte)));
          writeFileSync(fileOf(path), damaged);
          expect(() => reopen(path)).toThrow(/has lost records|is corrupt/);
          expect(readFileSync(fileOf(path))).toEqual(damaged);
        },
      ),
      { numRuns: 40 },
    );
  });

  it('may be older or missing, after a power failure', async () => {
    const path = freshLog();
    await write(path, [[{ type: 'chosen', upTo: 1 }], [{ type: 'chosen', upTo: 2 }]]);
    for (const mark of [encodeMark({ generation: 0, seq: 0, bytes: 0 }), Buffer.alloc(0)]) {
      writeFileSync(markOf(path), mark);
      expect(reopen(path).records.length).toBe(2);
    }
    rmSync(markOf(path));
    expect(reopen(path).records.length).toBe(2);
  });

  it('is rejected if it is corrupted, truncated, or from another log', async () => {
    const path = freshLog();
    await write(path, [[{ type: 'chosen', upTo: 1 }]]);
    const mark = readFileSync(markOf(path));
    for (let bit = 0; bit < mark.length * 8; bit++) {
      writeFileSync(
        markOf(path),
        mark.map((byte, i) => (i === bit >> 3 ? byte ^ (1 << (bit & 7)) : byte)),
      );
      expect(() => reopen(path)).toThrow(/log\.mark|\.mark is damaged/);
    }
    writeFileSync(markOf(path), mark.subarray(0, 7));
    expect(() => reopen(path)).toThrow(/is damaged/);
    writeFileSync(markOf(path), encodeMark({ generation: 0, seq: 1, bytes: 5 }));
    expect(() => reopen(path)).toThrow(/does not match its durability mark/);
  });
});

describe('the durable copy', () => {
  it('holds exactly the synced data across restarts', async () => {
    const data = freshPath();
    const copyFolder = join(data, '.durable');
    const held = (name: string): string => readFileSync(join(copyFolder, name), 'latin1');
    const real = (name: string): string => readFileSync(join(data, name), 'latin1');
    initDataFolder(tools, data, 'c', 1);
    for (let life = 0; life < 3; life++) {
      const folder = openDataFolder(tools, data, 'c', 1, copyFolder);
      const log = join(data, 'log-000000.wal');
      const batch: WalRecord[] = [{ type: 'chosen', upTo: life }];
      await new Promise<void>((resolve, reject) => {
        const { wal } = Wal.open<WalRecord>(data, {
          files: nodeFiles,
          sleep,
          sync: true,
          from: 0,
          schema: walRecordsSchema,
          copy: folder.copy,
          onDurable: () => resolve(),
          onFull: () => undefined,
          onFailure: reject,
        });
        expect(held('log.mark')).toBe(real('log.mark'));
        wal.append(1, batch);
      });
      expect(held('log-000000.wal')).toBe(real('log-000000.wal'));
      expect(held('identity.json')).toBe(real('identity.json'));
      folder.release();
      // Unsynced data from a killed incarnation, followed by a torn write.
      const unsynced = encodeRecord(2 * life + 2, TYPE_RECORDS, JSON.stringify(batch));
      writeFileSync(log, Buffer.concat([readFileSync(log), unsynced, Buffer.from('torn')]));
      expect(real('log-000000.wal').startsWith(held('log-000000.wal'))).toBe(true);
      expect(held('log-000000.wal').length).toBe(real('log-000000.wal').length - unsynced.length - 4);
    }
  });

  it('holds nothing of the log if the log is never synced', async () => {
    const data = freshPath();
    initDataFolder(tools, data, 'c', 1);
    const { copy } = openDataFolder(tools, data, 'c', 1, join(data, '.durable'));
    await new Promise<void>((resolve, reject) => {
      const { wal } = Wal.open<WalRecord>(data, {
        files: nodeFiles,
        sleep,
        sync: false,
        from: 0,
        schema: walRecordsSchema,
        copy,
        onDurable: () => resolve(),
        onFull: () => undefined,
        onFailure: reject,
      });
      wal.append(1, [{ type: 'chosen', upTo: 1 }]);
    });
    expect(readFileSync(join(data, 'log-000000.wal')).length).toBeGreaterThan(0);
    expect(readFileSync(join(data, '.durable', 'log-000000.wal')).length).toBe(0);
  });
});
