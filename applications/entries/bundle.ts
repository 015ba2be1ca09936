/** What `bundle` needs to know about applications. */
export { learnFromBody, learnFromPath } from '../requests/credentials.js';
