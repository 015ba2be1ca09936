// Spares each process and thread of a run from compiling the bundle again. A program that also loads the user's code
// only reads the cache, because compiled code contains the secrets in its source.
'use strict';
const { accessSync, constants, existsSync } = require('node:fs');
const { enableCompileCache } = require('node:module');
const { join } = require('node:path');

const DIST = join(__dirname, '../dist');
/** The build removes it. Node keeps the code of each user apart, and checks each entry against its source. */
const FOLDER = join(DIST, 'compile-cache', `${process.version}-${process.arch}-${process.getuid?.() ?? 0}`);
const FILL_MS = 30_000;
const [major, minor] = process.versions.node.split('.').map(Number);
/** An earlier release may ignore `readOnly`. */
const isUsable = (major > 26 || minor >= 15) && !process.env.NODE_DISABLE_COMPILE_CACHE;

/** Lets this thread use the cache, if there is one. */
exports.useCache = () => {
  if (isUsable && existsSync(FOLDER)) enableCompileCache({ directory: FOLDER, readOnly: true });
};

/** Makes the cache unless it exists. Without it, as in a read-only installation, programs only start more slowly. */
exports.fillCache = () => {
  // These may load the user's code, or change what V8 compiles.
  if (!isUsable || existsSync(FOLDER) || process.execArgv.length > 0 || process.env.NODE_OPTIONS) return;
  try {
    accessSync(DIST, constants.W_OK);
  } catch {
    return;
  }
  require('node:child_process').spawnSync(process.execPath, [__filename], { stdio: 'ignore', timeout: FILL_MS });
};

async function fill() {
  enableCompileCache({ directory: FOLDER });
  await import('../dist/bundle/faultline.js');
  // It loads nearly all that a run needs, and exits because no command is connected to it.
  await import('../dist/bundle/controller.js');
}

if (require.main === module) fill();
