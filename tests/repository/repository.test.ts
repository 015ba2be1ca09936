import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { PRODUCT_FOLDERS, ROOT, sourceFiles, testFiles } from '../support/source-files.js';

const FILES = sourceFiles().filter((name) => /\.(ts|[cm]?js|css|py|sh|pl|md|json|ya?ml)$|^\.ci\//.test(name));

/**
 * The only files that may read a clock or draw random numbers. All others receive both as arguments, so that a seed
 * determines the run and a simulation can replace them.
 */
const CLOCKS = [
  /^src\/(time|random)\//,
  /^systems\/shared\/(real-machine|net\/peer-link)\.ts$/,
  /^clusters\/shared\/links\/(hit-log|netem|prober)\.ts$/,
  /^clusters\/shared\/links\/visited-net\.ts$/,
  /^clusters\/docker\/clocks\/engine-clock\.ts$/,
  /^bench\/|\.test\.ts$|\/testing\//,
];

/** Handshakes and logins at real servers. They also happen before a run exists, and never in a simulation. */
const LOGINS = /^systems\/(deployed|etcd\/login|nats\/known|redis\/known\/servers)\.ts$/;

const CLUSTER_NAME = "'(local|docker|ssh|sim|compose|attach|kube|at)'";
const NAME_OF_CLUSTER = String.raw`\b(provider|cluster)(\.name)?`;
/** The ways to ask which cluster this is: a comparison, a `switch`, a list of names, or the option that chose it. */
const ASKS_FOR_CLUSTER = new RegExp(
  [
    `${NAME_OF_CLUSTER} [!=]== ${CLUSTER_NAME}`,
    String.raw`switch \([\w.]*${NAME_OF_CLUSTER}\)`,
    String.raw`${CLUSTER_NAME}\]\.includes\([\w.]*${NAME_OF_CLUSTER}\)`,
    String.raw`\bdeployment\??\.(compose|attach|kube|at) [!=]== undefined`,
  ].join('|'),
);

/** The only files outside `clusters/` that may ask. All others ask the provider, mostly for its `ownership`. */
const MAY_NAME_CLUSTERS = [
  // This derives the facts for plans that do not store them.
  'runner/store/migrate.ts',
  // These read or write the options that choose a cluster.
  'targets/deployment-key.ts',
  'commands/cli/mutants.ts',
  'commands/init/suite.ts',
  'applications/openapi/server/start.ts',
  'runner/run/plan/left-out.ts',
  'targets/outline.ts',
  // These only word a report.
  'runner/run/report.ts',
  'runner/report/tested.ts',
];

const linesOf = (name: string): readonly string[] => readFileSync(join(ROOT, name), 'utf8').trimEnd().split('\n');

describe('the repository', () => {
  const withoutData = FILES.filter((name) => !name.endsWith('.json'));

  it('has no line longer than 120 columns, except table rows and pictures in Markdown', () => {
    const culprits = withoutData.flatMap((name) =>
      linesOf(name).flatMap((line, i) =>
        [...line].length <= 120 || (name.endsWith('.md') && /^ *(\||!\[)/.test(line)) ? [] : `${name}:${i + 1}`,
      ),
    );
    expect(culprits).toEqual([]);
  });

  it('has every file and folder that the docs name', () => {
    const folders = [...PRODUCT_FOLDERS, 'tests', 'bench', 'examples'].join('|');
    const PATH = new RegExp(`(?<=\`)(${folders})/[a-z0-9./-]*(?=\`)`, 'g');
    const pages = FILES.filter((name) => name.endsWith('.md'));
    const paths = pages.flatMap(linesOf).flatMap((line) => line.match(PATH) ?? []);
    expect(paths).toContain('runner/run/run.ts');
    expect(paths.filter((path) => !existsSync(join(ROOT, path)))).toEqual([]);
  });

  it('uses clocks and randomness only through src/time and src/random', () => {
    const culprits = FILES.filter((name) => name.endsWith('.ts') && !CLOCKS.some((place) => place.test(name))).filter(
      (name) =>
        /\bDate\.now\(|\bMath\.random\(|\bperformance\.now\(|\bnew Date\(\)|\bhrtime\b/.test(
          readFileSync(join(ROOT, name), 'utf8'),
        ),
    );
    expect(culprits).toEqual([]);
  });

  it('uses within() instead of AbortSignal.timeout, whose timer can be garbage collected', () => {
    const culprits = FILES.filter(
      (name) => name.endsWith('.ts') && !/^src\/time\/within\.ts$|\.test\.ts$|\/testing\//.test(name),
    ).filter((name) => /\bAbortSignal\.timeout\(/.test(readFileSync(join(ROOT, name), 'utf8')));
    expect(culprits).toEqual([]);
  });

  it('takes the deadlines of a run from its clock, so that they work in a simulation', () => {
    const culprits = FILES.filter(
      (name) =>
        /^(src\/plugin|runner\/run\/record|nemeses|workloads|systems)\/.*\.ts$/.test(name) &&
        !/\.test\.ts$|\/testing\//.test(name) &&
        !LOGINS.test(name),
    ).filter((name) => /(?<![.\w])within\(|(?<![.\w])wallClock\(/.test(readFileSync(join(ROOT, name), 'utf8')));
    expect(culprits).toEqual([]);
  });

  it('decides nothing by the name of a cluster', () => {
    const product = /^(src|commands|applications|targets|runner|systems|nemeses|workloads|checkers)\/.*\.ts$/;
    const sources = FILES.filter((name) => product.test(name) && !/\.test\.ts$|\/testing\//.test(name));
    const asking = sources.filter((name) => linesOf(name).some((line) => ASKS_FOR_CLUSTER.test(line)));
    expect(asking).toContain('runner/store/migrate.ts');
    expect(asking.filter((name) => !MAY_NAME_CLUSTERS.includes(name))).toEqual([]);
  });

  it('skips a quick test only because of the operating system; any other requirement makes it a live test', () => {
    const SKIP = /\b(skipIf|runIf)\((?!process\.platform|!canTellDiallers)|(?<!api)[ .]skip[(;]/;
    expect(testFiles('quick').filter((name) => linesOf(name).some((line) => SKIP.test(line)))).toEqual([]);
  });

  it('has no blanket disables and no unfinished business', () => {
    const marks = new RegExp(
      [
        '@ts-' + 'ignore',
        '@ts-' + 'nocheck',
        'lint-' + 'disable(?!-next-line)',
        'TO' + 'DO',
        'FIX' + 'ME',
        '\\.' + 'only\\(',
      ].join('|'),
    );
    const culprits = FILES.filter(
      (name) => name !== 'package-lock.json' && marks.test(readFileSync(join(ROOT, name), 'utf8')),
    );
    expect(culprits).toEqual([]);
  });
});
