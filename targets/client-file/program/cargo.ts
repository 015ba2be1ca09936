import { realpathSync } from 'node:fs';
import { dirname } from 'node:path';
import { spawnSync } from '../../../src/fence/own-work.js';
import type { CommandLine } from '../../../src/plugin/system-fields/nodes.js';
import { mistake } from '../mistake.js';

/** The part of the output of `cargo metadata` that names the programs. */
interface Metadata {
  readonly packages: readonly { readonly targets: readonly Target[] }[];
}

interface Target {
  readonly name: string;
  readonly kind: readonly string[];
  readonly src_path: string;
}

const RUN = ['cargo', 'run', '--quiet'] as const;
const PROGRAM_KINDS = ['bin', 'example'];
const METADATA_MS = 60_000;

/** Runs the target whose main file this is. The default one may be the user's application. Throws a usage error. */
export function cargoCommand(path: string): CommandLine {
  const file = realpathSync(path);
  const options = { cwd: dirname(file), encoding: 'utf8', timeout: METADATA_MS, maxBuffer: Infinity } as const;
  const { status, stdout, stderr, error } = spawnSync(
    'cargo',
    ['metadata', '--no-deps', '--format-version=1'],
    options,
  );
  if (error !== undefined) throw mistake(`cargo cannot be run: ${error.message}`, 'Check that it is on the PATH.');
  if (status !== 0) throw mistake('cargo cannot read its project', stderr.trim());
  const targets = (JSON.parse(stdout) as Metadata).packages.flatMap((one) => one.targets);
  for (const { name, kind, src_path: source } of targets) {
    const program = kind.find((each) => PROGRAM_KINDS.includes(each));
    if (program !== undefined && source === file) return [...RUN, `--${program}`, name];
  }
  throw mistake('it is the main file of no binary or example', 'Name the file that has main, or add it to Cargo.toml.');
}
