import { posix } from 'node:path';

/**
 * An import rule (see contributing/architecture.md). Files with the prefix `from` may import each other and the
 * prefixes in `to`. The first matching rule applies. npm packages and Node.js modules are allowed unless `pure` is set.
 */
export interface ImportRule {
  readonly from: string;
  readonly to: readonly string[];
  /** Forbids these parts of `to`. */
  readonly except?: readonly string[];
  /** Forbids npm packages and all Node.js modules except these. */
  readonly pure?: readonly string[];
}

const DATA = [
  'src/decode.ts',
  'src/errors.ts',
  'src/text.ts',
  'src/text-file.ts',
  'src/line-kinds.ts',
  'src/log-tail.ts',
  'src/history/',
  'src/random/',
  'src/secrets/',
  'src/time/',
];
/** What built-in plug-ins may use of `src/`. */
const TOOLS = 'src/internal.ts';
export const ENTRIES = ['src/index.ts', TOOLS];
const PLUGINS = ['clusters/', 'systems/', 'nemeses/', 'workloads/', 'checkers/'];

/** The steps from a compose file to a running copy. None imports from a later one. */
const COMPOSE_STEPS = ['read', 'choose', 'copy', 'start'].map((step) => `clusters/docker/compose/${step}/`);

/** What every stage of a run knows about the thing under test. */
const TARGET = ['runner/run/target.ts', 'runner/run/target-traits.ts'];

/** The folders above the plug-ins, from the bottom up. Each may import `src/` and the lines before its own. */
const LAYERS = [
  ['runner/shared/'],
  ['runner/steps/'],
  ['runner/store/', 'runner/formats/', 'runner/registry/'],
  ['runner/analysis/'],
  ['runner/report/'],
  ['runner/run/'],
  ['runner/index.ts'],
  ['targets/'],
  ['applications/entries/'],
  ['commands/open/', 'commands/server/'],
  ['commands/search/', 'commands/doctor/', 'commands/bundle/'],
  ['commands/batch/', 'commands/check/'],
  ['commands/init/'],
  ['commands/cli/'],
];

export const IMPORT_RULES: readonly ImportRule[] = [
  { from: 'src/errors.ts', to: [], pure: [] },
  { from: 'src/text.ts', to: [], pure: [] },
  { from: 'src/decode.ts', to: [] },
  { from: 'src/text-file.ts', to: ['src/decode.ts', 'src/errors.ts'] },
  { from: 'src/line-kinds.ts', to: [], pure: [] },
  { from: 'src/log-tail.ts', to: ['src/text.ts', 'src/line-kinds.ts'], pure: [] },
  { from: 'src/history/', to: DATA },
  { from: 'src/random/', to: ['src/errors.ts'] },
  { from: 'src/secrets/', to: ['src/decode.ts', 'src/history/'] },
  { from: 'src/time/', to: ['src/errors.ts'] },
  { from: 'src/fence/', to: [...DATA, 'src/control/'] },
  { from: 'src/generator/', to: ['src/history/', 'src/random/', 'src/errors.ts'] },
  { from: 'src/explore/', to: ['src/errors.ts'], pure: [] },
  { from: 'src/control/', to: DATA },
  { from: 'src/options/', to: DATA },
  { from: 'src/plugin/', to: [...DATA, 'src/generator/', 'src/control/', 'src/fence/'] },
  ...ENTRIES.map((from) => ({ from, to: ['src/'] })),

  { from: 'systems/paxos/core/', to: [], pure: [] },
  { from: 'systems/synod/core/', to: ['systems/paxos/core/'], pure: [] },
  { from: 'systems/shared/', to: [TOOLS] },
  { from: 'systems/synod/', to: [TOOLS, 'systems/shared/', 'systems/paxos/core/'] },
  { from: 'systems/paxos/explore/', to: ['systems/paxos/core/', TOOLS], pure: [] },
  ...COMPOSE_STEPS.map((from, i) => ({
    from,
    to: [TOOLS, 'clusters/shared/', 'clusters/docker/'],
    except: COMPOSE_STEPS.slice(i + 1),
  })),
  ...['shared', 'local', 'docker', 'kube', 'ssh', 'sim', 'at'].map((name) => ({
    from: `clusters/${name}/`,
    to: [TOOLS, 'clusters/shared/'],
  })),
  // An application of --start is a local process, beside an address of --at or a copy of a compose project.
  {
    from: 'clusters/host/',
    to: [TOOLS, ...['shared', 'local', 'docker', 'at'].map((name) => `clusters/${name}/`)],
  },
  { from: 'clusters/index.ts', to: [TOOLS, 'clusters/'] },
  ...['systems/', 'nemeses/', 'workloads/', 'checkers/'].map((from) => ({ from, to: [TOOLS] })),

  { from: 'runner/registry/', to: ['src/', 'runner/shared/', ...PLUGINS] },
  // Reports and the results browser read stored runs. They run no checker and know no plug-in.
  { from: 'runner/analysis/', to: [...DATA, 'runner/shared/', 'runner/store/', 'runner/formats/'] },
  { from: 'runner/report/', to: [...DATA, 'runner/shared/', 'runner/store/', 'runner/formats/', 'runner/analysis/'] },
  {
    from: 'commands/server/',
    to: [...DATA, 'runner/shared/', 'runner/store/', 'runner/formats/', 'runner/analysis/', 'runner/report/'],
  },
  // Planning and judging share only the stored plan.
  {
    from: 'runner/run/plan/',
    to: [
      'src/',
      'runner/shared/',
      'runner/steps/',
      'runner/store/',
      'runner/registry/',
      ...TARGET,
      'runner/run/record/provision.ts',
    ],
  },
  // Judging knows neither how a run was planned nor how it is reported.
  {
    from: 'runner/run/judge/',
    to: [
      'src/',
      'runner/shared/',
      'runner/store/',
      'runner/registry/',
      'runner/analysis/',
      ...TARGET,
      'runner/run/record/',
    ],
  },
  // Recording works with the parts that it is handed. It looks up only what a provider says about itself.
  {
    from: 'runner/run/record/',
    to: [
      'src/',
      'runner/shared/',
      'runner/steps/',
      'runner/store/',
      'runner/formats/',
      'runner/run/target-traits.ts',
      'runner/registry/cluster-facts.ts',
    ],
  },
  // Applications see the runner through one file, and commands see them through their entries.
  { from: 'applications/', to: ['src/', 'runner/index.ts', 'targets/'] },
  ...LAYERS.flatMap((layer, i) => layer.map((from) => ({ from, to: ['src/', ...LAYERS.slice(0, i).flat()] }))),

  { from: 'bench/', to: ['src/', ...LAYERS.slice(0, -1).flat(), ...PLUGINS] },
];

/** The modules that a source text imports, static, dynamic and type imports alike. */
export function importsOf(source: string): readonly string[] {
  const pattern = /(?:\bfrom\s*|\bimport\s*\(\s*|\bimport\s+)(['"])([^'"\n]+)\1/g;
  return [...source.matchAll(pattern)].map((match) => match[2] ?? '');
}

/** The project's own files that a file imports. */
export function filesImportedBy(file: string, source: string): readonly string[] {
  return importsOf(source)
    .filter((name) => name.startsWith('.'))
    .map((name) => resolve(file, name));
}

function resolve(file: string, name: string): string {
  return posix.join(posix.dirname(file), name).replace(/\.js$/, '.ts');
}

/**
 * The import cycles among the given source texts, each as `a.ts -> b.ts -> a.ts`. Reports the shortest cycle through
 * each file, shortest first, unless the file is part of one that is already reported.
 */
export function cycles(sources: ReadonlyMap<string, string>): readonly string[] {
  const graph = new Map([...sources].map(([file, source]) => [file, filesImportedBy(file, source)]));
  const found = [...graph.keys()].map((file) => shortestCycle(file, graph)).filter((cycle) => cycle !== undefined);
  const reported: (readonly string[])[] = [];
  for (const cycle of found.sort((a, b) => a.length - b.length))
    if (!reported.some((other) => other.includes(cycle[0] ?? ''))) reported.push(cycle);
  return reported.map((cycle) => cycle.join(' -> '));
}

function shortestCycle(start: string, graph: ReadonlyMap<string, readonly string[]>): readonly string[] | undefined {
  const paths = new Map([[start, [start]]]);
  for (const [file, path] of paths) {
    for (const next of graph.get(file) ?? []) {
      if (next === start) return [...path, start];
      if (!paths.has(next)) paths.set(next, [...path, next]);
    }
  }
  return undefined;
}

/** Every import of a file that the rules forbid, as a sentence. Tests may import what they test and test libraries. */
export function violations(
  file: string,
  source: string,
  rules: readonly ImportRule[] = IMPORT_RULES,
): readonly string[] {
  const rule = rules.find((row) => file.startsWith(row.from));
  if (rule === undefined) return [`${file}: no import rule covers this file`];
  return importsOf(source).flatMap((name) => {
    if (!name.startsWith('.')) {
      return rule.pure === undefined || rule.pure.includes(name)
        ? []
        : [`${file}: imports ${name}, but ${rule.from} is pure`];
    }
    const target = resolve(file, name);
    const barred = rule.except?.find((prefix) => target.startsWith(prefix));
    if (barred !== undefined) return [`${file}: imports ${target}; ${rule.from} may not import ${barred}`];
    return [rule.from, ...rule.to].some((prefix) => target.startsWith(prefix))
      ? []
      : [`${file}: imports ${target}; ${rule.from} may import ${rule.to.join(', ') || 'nothing'}`];
  });
}
