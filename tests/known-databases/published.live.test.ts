import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { titled } from '../../clusters/shared/links/testing/obstacle.js';
import { scratchFolder } from '../support/command.js';

const ROOT = join(import.meta.dirname, '../..');
const SOURCES = join(ROOT, 'bench/published');
const BUGS = parse(readFileSync(join(SOURCES, 'bugs.yaml'), 'utf8')) as { system: string; fixed: string }[];
const NEWEST = new Map(BUGS.map(({ system, fixed }) => [system, fixed]));
const JAVA_FORMAT = 'com.spotify.fmt:fmt-maven-plugin:2.29:check';
/** The formatter needs a project, and looks for its sources in one folder. */
const POM =
  '<project><modelVersion>4.0.0</modelVersion><groupId>a</groupId><artifactId>a</artifactId><version>1</version>' +
  '<build><sourceDirectory>.</sourceDirectory></build></project>';

/** These checks need no dependencies, and cover the scripts in examples/findings too. */
const STYLES = [
  { language: 'Go', tool: 'go', check: 'test -z "$(gofmt -l .)"' },
  {
    language: 'Rust',
    tool: 'rustfmt',
    check: `for file in $(find "$PWD" -name '*.rs'); do
      cd "$(dirname $file)" && rustfmt --edition 2024 < $file | diff - $file || exit 1
    done`,
  },
  {
    language: 'Python',
    tool: 'black',
    check: `black -q --check -l 120 . && flake8 --isolated --max-line-length 120 && cache=$PWD/.mypy &&
    for file in $(find "$PWD" -name '*.py'); do
      cd "$(dirname $file)" && mypy --strict --ignore-missing-imports --cache-dir $cache $file || exit 1
    done`,
  },
  { language: 'Java', tool: 'mvn', check: `echo '${POM}' > format.xml && mvn -q -B -f format.xml ${JAVA_FORMAT}` },
];

/** These linters need the dependencies, and so run after a build. javac has already checked the types by then. */
const BUILDS = [
  { marker: 'main.go', tool: 'go', lint: 'go vet' },
  { marker: 'Cargo.toml', tool: 'cargo-clippy', lint: 'cargo clippy -q -- -D warnings' },
  { marker: 'server.py', tool: 'python3' },
  { marker: 'build', tool: 'mvn' },
];

const { folder } = scratchFolder();

function obstacleTo(tool: string): string | undefined {
  return spawnSync('sh', ['-c', `command -v ${tool}`]).status === 0 ? undefined : `missing: ${tool}`;
}

/** Runs a command in a new folder, which has the contents of these. */
async function expectSuccess(command: string, ...sources: string[]): Promise<void> {
  const cwd = mkdtempSync(join(folder, 'copy-'));
  for (const source of sources) cpSync(source, cwd, { recursive: true });
  const { exitCode, all } = await execa('sh', ['-c', command], { cwd, reject: false, all: true });
  expect(exitCode, all).toBe(0);
}

describe.each(STYLES)('the servers and scripts in $language', { timeout: 300_000 }, ({ tool, check }) => {
  const obstacle = obstacleTo(tool);

  it.skipIf(obstacle)(titled('pass the checks of their style', obstacle), () =>
    expectSuccess(check, SOURCES, join(ROOT, 'examples/findings')),
  );
});

describe.each([...NEWEST])('the server for %s', { timeout: 900_000 }, (system, version) => {
  const { tool, lint = 'true' } = BUILDS.find(({ marker }) => existsSync(join(SOURCES, system, marker)))!;
  const obstacle = obstacleTo(tool);

  it.skipIf(obstacle)(titled('builds, and passes its linter', obstacle), { tags: 'long' }, () =>
    expectSuccess(`./build ${version} && ${lint}`, join(SOURCES, system)),
  );
});

describe('npm run published', { timeout: 900_000 }, () => {
  const published = (...argv: string[]) =>
    execa(process.execPath, ['dist/bench/published.js', ...argv], { cwd: ROOT, reject: false, all: true });
  const obstacle = obstacleTo('mvn');

  it('lists the bugs if it gets an unknown name', async () => {
    const { exitCode, all } = await published('raft');
    expect(all).toMatch(/No bug is called "raft". The bugs: raft-493, /);
    expect(exitCode).toBe(1);
  });

  it.skipIf(obstacle)(titled('repeats a row', obstacle), { tags: 'long' }, async () => {
    const { all } = await published('hazelcast-atomics', '--only', 'broken');
    expect(all).toMatch(/hazelcast 3\.8\.3: INVALID after \d+ s/);
  });
});
