// Preloaded into a command, this makes libfaketime unreadable, so that the command can neither find nor copy it. Unlike
// a mount over the library, it needs no root and no namespaces.
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';

const { readFileSync } = fs;
fs.readFileSync = (path, options) => {
  const isHidden = typeof path === 'string' && path.includes('libfaketime');
  return readFileSync(isHidden ? `${path}.hidden` : path, options);
};
syncBuiltinESMExports();
