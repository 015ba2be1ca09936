#!/usr/bin/env node
// The command's entry point. It is plain JavaScript so that it exists, with its execute bit, before the first build. It
// is CommonJS because Node's loader of ES modules would add a tenth to the time of a short check.
'use strict';
const { existsSync } = require('node:fs');
const { join } = require('node:path');

if (parseInt(process.versions.node) < 26) {
  process.stderr.write(`faultline needs Node.js 26 or newer; this is ${process.versions.node}.\n`);
  process.exit(254);
}
if (!existsSync(join(__dirname, '../dist/bundle/faultline.js'))) {
  process.stderr.write('faultline is not built yet: run `npm ci` (or `npm run build`) in its folder first.\n');
  process.exit(254);
}
// Every command ends with process.exit. If its event loop runs empty where it cannot say so, it has still failed.
process.once('beforeExit', () => (process.exitCode = process.exitCode || 255));

const argv = process.argv.slice(2);
const scripts = argv[0] === 'check' ? require('./quick-scripts.js') : undefined;
const quick = scripts && scripts.loadQuickCheck();

if (['test', 'replay', 'shrink'].includes(argv[0]) && !argv.includes('--help')) {
  const { fillCache, useCache } = require('./compile-cache.js');
  fillCache();
  useCache();
}

async function start() {
  const isQuick = quick && quick.suffices(argv, process.env) && (await quick.preloadModel(argv, (url) => import(url)));
  if (!isQuick) return (await import('../dist/bundle/faultline.js')).runProcess();
  scripts.writeCachesOnExit();
  return quick.runProcess({ mayBlock: true });
}

start();
