export { runInMemory as runOnce } from './run.js';
