// Loads the scripts of dist/quick, which build-quick.js makes, each with the code that V8 compiled during the build.
'use strict';
const { existsSync, readFileSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');
const { pathToFileURL } = require('node:url');
const { Script } = require('node:vm');

const FOLDER = join(__dirname, '../dist/quick');
/** The scripts find workers and other files as if they were part of the main bundle. */
const META_URL = pathToFileURL(join(FOLDER, '../bundle/faultline.js')).href;
/** Modules of Node that take milliseconds to load and that most checks never call. */
const DEFERRED = /^node:(child_process|crypto|net|os|stream|timers\/promises|tty|v8|worker_threads|zlib)$/;

const loaded = new Map();

/** V8 does not tell apart all releases of Node, so each has a cache of its own. */
const cacheOf = (path) => `${path}.${process.version}-${process.platform}-${process.arch}.cache`;

/**
 * V8 refuses code that was compiled with other flags, but of the source it compares only the length. A cache therefore
 * starts with a copy of its source.
 */
function cachedCode(path, source) {
  try {
    const cache = readFileSync(cacheOf(path));
    return source.equals(cache.subarray(0, source.length)) ? cache.subarray(source.length) : undefined;
  } catch {
    return undefined;
  }
}

/** The `require` of the scripts. Each of them is one function expression. */
function load(id) {
  if (DEFERRED.test(id)) return Object.create(new Proxy({}, { get: (_, name) => require(id)[name] }));
  if (!id.startsWith('./')) return require(id);
  const path = join(FOLDER, id);
  if (!loaded.has(path)) {
    const source = readFileSync(path);
    // Stack traces show the name that is in the cache, which must not be a path of the machine that built it.
    const filename = `faultline/dist/quick/${id.slice(2)}`;
    const script = new Script(source.toString(), { filename, cachedData: cachedCode(path, source) });
    const exports = {};
    loaded.set(path, { source, script, exports });
    script.runInThisContext()(exports, load, META_URL);
  }
  return loaded.get(path).exports;
}

/** Returns the exports of app/cli/quick-check.ts, if it has been built. */
exports.loadQuickCheck = () => (existsSync(join(FOLDER, 'check.js')) ? load('./check.js') : undefined);

/** For the build: stores what V8 has compiled so far. */
exports.writeCaches = () => {
  for (const [path, { source, script }] of loaded)
    writeFileSync(cacheOf(path), Buffer.concat([source, script.createCachedData()]));
};
