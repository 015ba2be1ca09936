import { constants, copyFileSync, cpSync, globSync, mkdirSync, readdirSync, rmSync } from 'node:fs';
import http from 'node:http';
import { basename, join } from 'node:path';
import { defineConfig, normalizePath, type Plugin } from 'vite';
import manifest from './package.json' with { type: 'json' };

/** Gives d3-node only the parts of d3 that runner/report/charts/d3-node.d.ts declares, and a small DOM. */
const D3_PARTS = join(import.meta.dirname, 'dist/d3-parts.js');
const lightD3Node: Plugin = {
  name: 'light-d3-node',
  enforce: 'pre',
  resolveId(id, importer) {
    if (!normalizePath(importer ?? '').includes('/node_modules/d3-node/')) return undefined;
    return { d3: D3_PARTS, jsdom: join(import.meta.dirname, 'dist/runner/report/charts/svg-dom.js') }[id];
  },
  load: (id) =>
    id === D3_PARTS
      ? "export { curveStepAfter, line, scaleLinear, scaleLog, scaleSymlog, select } from 'd3';"
      : undefined,
};

/**
 * An `import` of node:http evaluates all its getters, and that of `WebSocket` loads undici, which takes a third of the
 * start of a bundled node. This stands in for the module, with its plain members only.
 */
const LIGHT_HTTP = join(import.meta.dirname, 'dist/light-http.js');
const lightHttp: Plugin = {
  name: 'light-http',
  enforce: 'pre',
  resolveId: (id) => (id === 'node:http' ? LIGHT_HTTP : undefined),
  load(id) {
    if (id !== LIGHT_HTTP) return undefined;
    const names = Object.keys(http).filter((name) => 'value' in (Object.getOwnPropertyDescriptor(http, name) ?? {}));
    return `const http = process.getBuiltinModule('node:http');
      export default http;
      export const { ${names.join(', ')} } = http;`;
  },
};

/** Copies the Python programs, without their tests, to where the compiled and the bundled code look for them. */
const PYTHON_PROGRAMS = [
  'clusters/shared/links/nfqueue',
  'clusters/shared/programs/process-watcher',
  'src/fence/fence-supervisor',
];
const pythonPrograms: Plugin = {
  name: 'python-programs',
  writeBundle: () => PYTHON_PROGRAMS.forEach(copyPythonProgram),
};

function copyPythonProgram(folder: string): void {
  const modules = readdirSync(folder).filter((name) => name.endsWith('.py'));
  const compiled = join('dist', folder);
  rmSync(compiled, { recursive: true, force: true });
  for (const target of [compiled, join('dist/bundle', basename(folder))]) {
    // This fails if the program of a system has the same name.
    mkdirSync(target);
    for (const name of modules) cpSync(join(folder, name), join(target, name));
  }
}

/** Copies the shell and Perl scripts to where the compiled and the bundled code look for them. */
const scripts: Plugin = {
  name: 'scripts',
  writeBundle() {
    for (const path of globSync('{clusters,systems}/**/*.{sh,pl}', { exclude: ['**/testing'] })) {
      cpSync(path, join('dist', path));
      // This fails if two scripts have the same name.
      copyFileSync(path, join('dist/bundle', basename(path)), constants.COPYFILE_EXCL);
    }
  },
};

/**
 * Bundles the compiled code into a few files, which halves the start-up time of the command and of the bundled nodes.
 * All entries share one module graph, so the command and a plug-in that imports the package use the same copy of
 * everything. Each entry is placed where its relative URLs expect it.
 */
const ENTRIES = {
  faultline: 'dist/commands/cli/process.js',
  controller: 'dist/commands/cli/controller-program.js',
  index: 'dist/src/index.js',
  checkers: 'dist/checkers/library.js',
  ...systemPrograms(),
  'link-agent': 'dist/clusters/shared/helpers/agent-program.js',
  'power-layer': 'dist/clusters/shared/power/layer-program.js',
  'watch-launcher': 'dist/clusters/local/watch/launch-program.js',
  'watch-supervisor': 'dist/clusters/local/watch/supervisor-program.js',
  'docker-clocks': 'dist/clusters/docker/clocks/clock-program.js',
  'container-files': 'dist/clusters/docker/attach/survival/files-program.js',
  'name-filter': 'dist/clusters/docker/compose/names/filter-program.js',
  tunnel: 'dist/clusters/shared/tunnel/tunnel-program.js',
  'pod-processes': 'dist/clusters/kube/helper/process-program.js',
  guard: 'dist/clusters/docker/attach/guard-program.js',
  'fence-deputy': 'dist/src/fence/deputy-program.js',
  'fence-thread': 'dist/src/fence/thread-program.js',
  'host-guard': 'dist/clusters/host/guard-program.js',
  'ssh-host': 'dist/clusters/ssh/host/host-program.js',
  'run-worker': 'dist/commands/search/run-worker.js',
  'interim-worker': 'dist/commands/cli/interim-program.js',
  'thread-watch': 'dist/commands/cli/thread-watch-program.js',
  'client-worker': 'dist/targets/second-opinion/thread-program.js',
  searcher: 'dist/commands/batch/queue/searcher-program.js',
  'search-worker': 'dist/checkers/linearizable/search-worker.js',
};

/**
 * The programs that the bundled systems run on their nodes. Each is a `main` module in a folder with a unique name, by
 * which clusters find it.
 */
function systemPrograms(): Readonly<Record<string, string>> {
  const programs = readdirSync('dist/systems', { recursive: true, encoding: 'utf8' })
    .map(normalizePath)
    .filter((path) => /^[^/]+\/[^/]+\/main\.js$/.test(path));
  const entries = programs.map(
    (path) => [path.split('/').slice(1).join('/').replace(/\.js$/, ''), `dist/systems/${path}`] as const,
  );
  const twice = entries.find(([name], i) => entries.findIndex(([other]) => other === name) < i);
  if (twice !== undefined)
    throw new Error(`${twice[1]}: another system has a program "${twice[0]}" too; rename the folder`);
  return Object.fromEntries(entries);
}

/** These are compiled into the bundle. All other dependencies are installed only once, outside it. */
const BUNDLED = [
  // The programs on nodes have no node_modules.
  'zod',
  // Loading these from their own files would slow the start of a command or its report.
  '@exodus/bytes',
  'commander',
  'd3-array',
  'd3-node',
  'd3-scale',
  'fastest-levenshtein',
  'ipaddr.js',
  'p-map',
];
const EXTERNAL = Object.keys(manifest.dependencies).filter((name) => !BUNDLED.includes(name));

/**
 * Modules that share a file, each with its imports unless an earlier row took them. Node needs about a millisecond for
 * every file, and `check` would otherwise load 40. tests/getting-started/start-up.slow.test.ts checks what quick
 * commands load.
 */
const CHUNKS = [
  { name: 'base', test: /\/dist\/src\/(errors\.js|text\.js|history\/|time\/)/ },
  { name: 'control', test: /\/dist\/src\/control\/(ownership|tiers)\.js$/ },
  // Each start of a local node loads it, and should load little else.
  { name: 'libc', test: /\/dist\/src\/fence\/libc\.js$/ },
  { name: 'secrets', test: /\/dist\/src\/secrets\// },
  {
    name: 'cli',
    test: /\/node_modules\/commander\/|\/dist\/(runner\/shared\/(?!entropy|breach|fence)|commands\/cli\/options\.js)/,
  },
  {
    name: 'models',
    test: /\/checkers\/(check-history|\w+\/(weighing|no-verdict|mistyped|promises?)|isolation\/words)\.js$/,
  },
  { name: 'formats', test: /\/dist\/runner\/formats\/(import\/open-history|read-history|scan\/scan-table)\.js$/ },
  { name: 'input', test: /\/dist\/commands\/check\/history-(input|path)\.js$/ },
  { name: 'maps', test: /\/dist\/runner\/formats\/scan\/scan-maps\.js$/ },
  {
    name: 'schemas',
    test: new RegExp(
      '/store/(app-tests|budget|crash-points|deployed|families|lives|migrate[\\w-]*|portion|reach|schema|sources' +
        '|stepping|timing)\\.js',
    ),
    // The programs on nodes need zod without them.
    includeDependenciesRecursively: false,
  },
  {
    name: 'run-folder',
    test: /\/store\/(replace-file|run-folder|stored-json|sudo)\.js$/,
    includeDependenciesRecursively: false,
  },
];

/** Of our modules and those of d3 and @exodus, only the entries do anything when loaded. Unused ones are dropped. */
function mayHaveSideEffects(id: string): boolean {
  return !id.startsWith(normalizePath(join(import.meta.dirname, 'dist'))) && !/\/node_modules\/(d3|@exodus)\b/.test(id);
}

export default defineConfig({
  logLevel: 'warn',
  plugins: [lightD3Node, lightHttp, pythonPrograms, scripts],
  build: {
    ssr: true,
    target: 'node26',
    outDir: 'dist/bundle',
    minify: false,
    sourcemap: true,
    rollupOptions: {
      input: ENTRIES,
      external: (id) => EXTERNAL.some((name) => id === name || id.startsWith(`${name}/`)),
      treeshake: { moduleSideEffects: (id) => mayHaveSideEffects(normalizePath(id)) },
      output: {
        // Vite would turn each top-level const into a var, which the optimizing compiler cannot treat as a constant.
        topLevelVar: false,
        // Node would scan a megabyte of comments at every start. Licenses stay.
        comments: { legal: true, annotation: false, jsdoc: false },
        // A single character outside Latin-1 would make V8 keep its whole file in two bytes per character.
        minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
        entryFileNames: '[name].js',
        chunkFileNames: '[name]-[hash].js',
        codeSplitting: { groups: CHUNKS.map((chunk, i) => ({ ...chunk, priority: CHUNKS.length - i })) },
      },
    },
  },
  ssr: { noExternal: true, external: EXTERNAL },
});
