import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lookUp } from '../runner/shared/suggest.js';
import type { Op, ProcessId } from '../src/internal.js';
import { showCount } from '../src/text.js';
import { generate } from './histories.js';
import { inTurn, optionOf, printProcess, runCommand, runNode, verdictOf, writeHistory } from './whole-process.js';

/** The records of a harness, and the function that maps them. */
interface Form {
  readonly label: string;
  readonly model: string;
  readonly lines: (records: number) => Iterable<string>;
  readonly map: string;
}

/** It parses and maps each line, and keeps nothing. */
const BARE_LOOP = `
import { readFileSync } from 'node:fs';
import map from './map.mjs';
let mapped = 0;
for (const line of readFileSync(process.argv[2], 'utf8').split('\\n'))
  if (line !== '' && map(JSON.parse(line))) mapped++;
console.log(mapped);`;

const OF_CALLS = `(r) => ({ process: r.client_id, f: r.kind, key: r.key, value: r.input_val, result: r.output_val,
  start: r.invoke_ns, end: r.return_ns })`;

const registers = (operations: number) => generate({ kind: 'uniq', clients: 10, operations, keys: 100, valid: true });

function* calls(records: number, firstNs: bigint, asStrings = false): Iterable<string> {
  const open = new Map<ProcessId, Op>();
  const [read, write] = asStrings ? ['get', 'put'] : ['read', 'write'];
  for (const op of registers(records)) {
    if (op.type === 'invoke') {
      open.set(op.process, op);
      continue;
    }
    const value = asStrings && op.value !== null ? `v${op.key}-${op.value as number}` : op.value;
    const part = op.f === 'read' ? { kind: read, output_val: value } : { kind: write, input_val: value };
    const fields = JSON.stringify({ id: op.index, client_id: op.process, key: `k${op.key}`, ...part }).slice(1, -1);
    const invocation = open.get(op.process) as Op;
    const start = firstNs + BigInt(invocation.time);
    const end = firstNs + BigInt(op.time);
    yield `{${fields},"invoke_ns":${start},"return_ns":${end}}`;
  }
}

function* events(records: number): Iterable<string> {
  for (const { time, process, type, f, key, value } of registers(records / 2))
    yield JSON.stringify({ at: time, who: process, phase: type, verb: f, item: `k${key}`, data: value });
}

const FORMS: Readonly<Record<string, Form>> = {
  operations: { label: 'operations on registers', model: 'register', lines: (n) => calls(n, 1n), map: OF_CALLS },
  strings: { label: 'operations with unique strings', model: 'kv', lines: (n) => calls(n, 1n, true), map: OF_CALLS },
  nanoseconds: {
    label: 'operations with nanoseconds since 1970',
    model: 'register',
    lines: (n) => calls(n, 1_766_900_000_000_000_001n),
    map: OF_CALLS,
  },
  events: {
    label: 'events',
    model: 'register',
    lines: events,
    map: '(r) => ({ process: r.who, type: r.phase, f: r.verb, key: r.item, value: r.data, time: r.at })',
  },
};

/**
 * Compares `faultline check --map` with a bare loop over the same file. `--only=events` runs some of the forms,
 * `--records=1000000` sets the length of the files, and `--rounds=3` the number of runs.
 */
export async function benchMaps(): Promise<void> {
  const records = Number(optionOf('records') ?? 1_000_000);
  const names = optionOf('only')?.split(',') ?? Object.keys(FORMS);
  process.stdout.write(
    `maps: ${showCount(records)} records (medians, and the ratio of processor time to a bare loop)\n`,
  );
  const dir = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
  try {
    for (const name of names) await measure(lookUp('form', name, FORMS), records, dir);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

async function measure({ label, model, lines, map }: Form, records: number, dir: string): Promise<void> {
  const history = join(dir, 'history.ndjson');
  await writeHistory(lines(records), history, String);
  writeFileSync(join(dir, 'map.mjs'), `export default ${map};`);
  writeFileSync(join(dir, 'bare.mjs'), BARE_LOOP);
  const [bare, checked] = await inTurn(Number(optionOf('rounds') ?? 3), [
    () => runNode([join(dir, 'bare.mjs'), history]),
    () => runCommand(['check', history, '--model', model, '--map', join(dir, 'map.mjs')]),
  ]);
  if (bare?.exitCode !== 0 || checked === undefined) throw new Error('the bare loop failed');
  const ratio = checked.processorSeconds / bare.processorSeconds;
  printProcess(label, verdictOf(checked, true), checked, ` ${ratio.toFixed(2).padStart(6)} x`);
  printProcess('  the bare loop', '', bare);
}
