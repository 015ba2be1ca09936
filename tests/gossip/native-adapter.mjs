// The same system, with a client that loads a native module. Even the attempt puts faultline itself inside the fence.
export { default } from './adapter.mjs';

try {
  process.dlopen({ exports: {} }, './optional.node');
} catch {
  // The module is optional.
}
