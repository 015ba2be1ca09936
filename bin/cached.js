// `cached.js PROGRAM ARGUMENTS` runs a program of the bundle with the compile cache, in a process or a thread. The
// program cannot turn that on itself, because its imports are compiled before it runs.
'use strict';
const { pathToFileURL } = require('node:url');

require('./compile-cache.js').useCache();
process.argv.splice(1, 1);
import(pathToFileURL(process.argv[1]).href);
