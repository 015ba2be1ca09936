// Loads the scripts of dist/quick, each with the code that V8 compiled in scripts/build-quick.js. Under another release
// of Node.js, the first check stores its own.
'use strict';
const { isAscii } = require('node:buffer');
const { accessSync, constants, existsSync, readFileSync, renameSync, writeFileSync } = require('node:fs');
const { join } = require('node:path');
const { pathToFileURL } = require('node:url');
const { Script } = require('node:vm');

const FOLDER = join(__dirname, '../dist/quick');
/** The scripts find workers and other files as if they were part of the main bundle. */
const META_URL = pathToFileURL(join(FOLDER, '../bundle/faultline.js')).href;
/** Modules of Node that take milliseconds to load and that most checks never call. */
const DEFERRED = /^node:(child_process|crypto|module|net|os|stream|timers\/promises|tty|v8|worker_threads|zlib)$/;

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
    const cachedData = cachedCode(path, source);
    // Node keeps a long text in Latin-1 outside the heap, which puts off the first full garbage collection.
    const script = new Script(source.toString(isAscii(source) ? 'latin1' : 'utf8'), { filename, cachedData });
    const exports = {};
    loaded.set(path, { source, script, exports, isCached: cachedData !== undefined });
    script.runInThisContext()(exports, load, META_URL);
  }
  return loaded.get(path).exports;
}

/** Returns the exports of commands/cli/quick-check.ts, if it has been built. */
exports.loadQuickCheck = () => (existsSync(join(FOLDER, 'check.js')) ? load('./check.js') : undefined);

/** Stores what V8 has compiled so far, for the scripts that have no cache. */
function writeCaches() {
  for (const [path, { source, script, isCached }] of loaded) {
    if (isCached) continue;
    accessSync(FOLDER, constants.W_OK);
    // Another check may be reading the cache.
    const temporary = `${cacheOf(path)}.${process.pid}`;
    writeFileSync(temporary, Buffer.concat([source, script.createCachedData()]));
    renameSync(temporary, cacheOf(path));
  }
}

exports.writeCaches = writeCaches;

exports.writeCachesOnExit = () => {
  // V8 would refuse such a cache in every check without these flags.
  if (process.execArgv.length > 0 || process.env.NODE_OPTIONS) return;
  process.once('exit', () => {
    try {
      writeCaches();
    } catch {
      // In a read-only installation, checks only start more slowly.
    }
  });
};
