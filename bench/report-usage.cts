/**
 * Preloaded into a measured command. On exit, writes the resources that it used to file descriptor 3. It is CommonJS,
 * because loading an ES module would add to the time of an empty program.
 */
process.on('exit', () => {
  const usage = process.resourceUsage();
  if (!process.getBuiltinModule('node:worker_threads').isMainThread) return;
  const { readFileSync, writeSync } = process.getBuiltinModule('node:fs');
  // On Linux, `maxRSS` starts at the size of the parent process.
  const status = process.platform === 'linux' ? readFileSync('/proc/self/status', 'utf8') : '';
  writeSync(3, JSON.stringify({ ...usage, maxRSS: Number(/VmHWM:\s*(\d+)/.exec(status)?.[1] ?? usage.maxRSS) }));
});
