/** What the reference says about applications. */
export { COMMAND_EXAMPLES } from '../commands.js';
export { SETTING_ROWS, SETTLE_MS } from '../file.js';
export { COMMON_LEASE_MS } from '../plan/faults.js';
