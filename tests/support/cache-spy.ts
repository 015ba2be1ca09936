/** A script for --require. At the end, it prints whether V8 accepted each code cache, and the modules of Node used. */
export const CACHE_SPY = `const vm = require('node:vm');
const cached = [];
vm.Script = class extends vm.Script {
  constructor(source, options) {
    super(source, options);
    if (options) cached.push(this.cachedDataRejected === false);
  }
};
const before = process.moduleLoadList.length;
process.on('exit', () =>
  require('node:fs').writeSync(2, JSON.stringify({ cached, modules: process.moduleLoadList.slice(before) })));`;
