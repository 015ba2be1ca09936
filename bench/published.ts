// Gives published bugs and their fixes a default run each: npm run published -- [BUG...] [--only broken|fixed]
import { cpSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { Option, program } from 'commander';
import { execa } from 'execa';
import { parse } from 'yaml';
import { z } from 'zod';
import { EXIT } from '../src/internal.js';

const SOURCES = 'bench/published';
/** Inside the clone, a client that imports faultline gets this build. */
const BUILDS = 'results/published-builds';
const SIDES = ['broken', 'fixed'] as const;
const VERDICTS: Readonly<Record<number, string>> = {
  [EXIT.valid]: 'VALID',
  [EXIT.invalid]: 'INVALID',
  [EXIT.unknown]: 'UNKNOWN',
};

const bugSchema = z.object({
  name: z.string(),
  system: z.string(),
  client: z.string(),
  broken: z.string(),
  fixed: z.string(),
  symptom: z.string(),
});

type Bug = z.infer<typeof bugSchema>;

/** Builds the system's server from the package registries, and returns its folder. */
async function build(system: string, version: string): Promise<string> {
  const folder = join(BUILDS, `${system}-${version}`);
  rmSync(folder, { recursive: true, force: true });
  cpSync(join(SOURCES, system), folder, { recursive: true });
  await execa({ cwd: folder, stdio: ['ignore', 2, 2] })`./build ${version}`;
  return folder;
}

/** Returns a line such as "ratis 3.0.1: INVALID after 95 s". */
async function test({ system, client }: Bug, version: string, flags: readonly string[]): Promise<string> {
  const path = join(await build(system, version), client);
  const faultline = execa({ stdio: ['ignore', 1, 2], reject: false });
  const { exitCode = EXIT.crash, durationMs } = await faultline`node bin/faultline.js test --client ${path} ${flags}`;
  const verdict = VERDICTS[exitCode] ?? `exit code ${exitCode}`;
  return `${system} ${version}: ${verdict} after ${Math.round(durationMs / 1000)} s`;
}

program
  .name('npm run published --')
  .argument('[bugs...]', `names in ${SOURCES}/bugs.yaml (default: all)`)
  .addOption(new Option('--only <side>', 'run only one of the two versions').choices(SIDES))
  .addOption(new Option('--release <version>', 'run this version instead of both').conflicts('only'))
  .option('--with <options>', 'further options of faultline test, such as "--schedule complete"')
  .parse();
const options = program.opts<{ only?: (typeof SIDES)[number]; release?: string; with?: string }>();
const { only, release } = options;
const flags = options.with?.trim().split(/\s+/) ?? [];
const all = z.array(bugSchema).parse(parse(readFileSync(join(SOURCES, 'bugs.yaml'), 'utf8')));
const names = all.map(({ name }) => name);
const bugs = (program.args.length === 0 ? names : program.args).map(
  (name) => all[names.indexOf(name)] ?? program.error(`No bug is called "${name}". The bugs: ${names.join(', ')}`),
);

const summary: string[] = [];
for (const bug of bugs) {
  const sides = only === undefined ? SIDES : [only];
  const versions = release === undefined ? sides.map((side) => bug[side]) : [release];
  // Only a reader can tell whether a finding is this bug or another.
  summary.push(`${bug.name}. A finding counts only if it matches this symptom: ${bug.symptom}`);
  for (const version of versions) summary.push(`  ${await test(bug, version, flags)}`);
}
process.stdout.write(`\n${summary.join('\n')}\n`);
