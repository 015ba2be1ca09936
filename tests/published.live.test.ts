import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { titled } from '../clusters/shared/links/testing/obstacle.js';
import { scratchFolder } from './command.js';

const ROOT = join(import.meta.dirname, '..');
const SOURCES = join(ROOT, 'bench/published');
const BUGS = parse(readFileSync(join(SOURCES, 'bugs.yaml'), 'utf8')) as { system: string; fixed: string }[];
const NEWEST = new Map(BUGS.map(({ system, fixed }) => [system, fixed]));
const JAVA_FORMAT = 'com.spotify.fmt:fmt-maven-plugin:2.25:check';
/** The formatter needs a project, and looks for its sources in one folder. */
const POM =
  '<project><modelVersion>4.0.0</modelVersion><groupId>a</groupId><artifactId>a</artifactId><version>1</version>' +
  '<build><sourceDirectory>.</sourceDirectory></build></project>';

/** The linter needs the dependencies, and so runs after a build. javac has already checked the types by then. */
const LANGUAGES = [
  { marker: 'main.go', tool: 'go', format: 'test -z "$(gofmt -l .)"', lint: 'go vet' },
  {
    marker: 'Cargo.toml',
    tool: 'cargo-clippy',
    format: 'for file in $(find . -name "*.rs"); do rustfmt --edition 2024 < $file | diff - $file || exit 1; done',
    lint: 'cargo clippy -q -- -D warnings',
  },
  {
    marker: 'server.py',
    tool: 'black',
    format: 'black -q --check --line-length 120 server.py && flake8 --isolated --max-line-length 120 server.py',
    lint: 'mypy --strict --ignore-missing-imports server.py',
  },
  { marker: 'build', tool: 'mvn', format: `echo '${POM}' > format.xml && mvn -q -B -f format.xml ${JAVA_FORMAT}` },
];

const { folder } = scratchFolder();

function obstacleTo(tool: string): string | undefined {
  return spawnSync('sh', ['-c', `command -v ${tool}`]).status === 0 ? undefined : `missing: ${tool}`;
}

describe.each([...NEWEST])('the server for %s', { timeout: 900_000 }, (system, version) => {
  const { tool, format, lint = 'true' } = LANGUAGES.find(({ marker }) => existsSync(join(SOURCES, system, marker)))!;
  const obstacle = obstacleTo(tool);

  function inCopy(command: string) {
    const cwd = join(folder, system);
    cpSync(join(SOURCES, system), cwd, { recursive: true });
    return execa('sh', ['-c', command], { cwd, reject: false, all: true });
  }

  it.skipIf(obstacle)(titled('passes its formatter', obstacle), async () => {
    const { exitCode, all } = await inCopy(format);
    expect(exitCode, all).toBe(0);
  });

  it.skipIf(obstacle)(titled('builds, and passes its linter', obstacle), { tags: 'long' }, async () => {
    const { exitCode, all } = await inCopy(`./build ${version} && ${lint}`);
    expect(exitCode, all).toBe(0);
  });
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
