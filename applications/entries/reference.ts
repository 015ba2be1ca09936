/** What the reference says about applications. */
export { COMMAND_EXAMPLES } from '../commands.js';
export { MAX_COMPARED_ACTIONS, MAX_TESTS, SETTING_ROWS } from '../file.js';
export * as openApi from '../openapi/document/limits.js';
export { COMMON_LEASE_MS } from '../plan/faults.js';
export { MAX_RESPONSE_BYTES } from '../requests/body.js';
export { MAX_RESULT_LENGTH } from '../requests/outcome.js';
