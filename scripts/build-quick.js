// Makes dist/quick: `faultline check` of history files as plain scripts, with V8's code cache. bin/quick-scripts.js
// loads them, and commands/cli/quick-check.ts says which command lines they serve. Node's slower modules are loaded at
// their first use, so these scripts should not call them at the top level of a module.
import { execFileSync } from 'node:child_process';
import { build, normalizePath } from 'vite';

/** Imports that these command lines never reach: the other commands, the loader's hooks, stored runs and pages. */
const leaveOut = {
  name: 'leave-out',
  enforce: 'pre',
  resolveDynamicImport(id, importerPath) {
    const importer = normalizePath(importerPath);
    const isOtherCommand = /\/cli\/(commands|main)\.js$/.test(importer) && id !== './check.js';
    const isForHooks = importer.endsWith('/commands/check/map/load.js');
    return isOtherCommand || isForHooks || id === '../check/stored-run.js' || importer.endsWith('/explain-file.js')
      ? false
      : undefined;
  },
};

/** For a default import of one of Node's modules, the bundle would copy all its properties at every start. */
const requireInCommander = {
  name: 'require-in-commander',
  transform: {
    filter: { id: /\/node_modules\/commander\// },
    handler: (code) => code.replace(/^import (\w+) from ('node:\w+');$/gm, 'const $1 = require($2);'),
  },
};

await build({
  configFile: false,
  logLevel: 'warn',
  plugins: [leaveOut, requireInCommander],
  define: { 'import.meta.url': 'metaUrl' },
  ssr: { noExternal: true },
  build: {
    ssr: true,
    target: 'node26',
    outDir: 'dist/quick',
    minify: false,
    rollupOptions: {
      input: { check: 'dist/commands/cli/quick-check.js' },
      preserveEntrySignatures: 'allow-extension',
      checks: { ineffectiveDynamicImport: false },
      treeshake: { moduleSideEffects: (id) => normalizePath(id).includes('/node_modules/commander/') },
      output: {
        format: 'cjs',
        // As in vite.bundle.config.ts.
        topLevelVar: false,
        comments: { legal: true, annotation: false, jsdoc: false },
        minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
        dynamicImportInCjs: false,
        entryFileNames: '[name].js',
        chunkFileNames: '[name]-[hash].js',
        codeSplitting: { groups: [{ name: 'check', tags: ['$initial'] }] },
        postBanner: "(function (exports, require, metaUrl) { 'use strict';",
        postFooter: '})',
      },
    },
  },
});

// In a process of its own, because a cache is valid only for the flags of V8 with which it was made.
const env = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(NODE_|FAULTLINE_)/.test(name)));
execFileSync(process.execPath, ['scripts/build-quick-cache.cjs'], { stdio: ['ignore', 'ignore', 'inherit'], env });
