/** What `replay` and `check` need to know about applications. */
export { withReplayedHolds } from '../stored/holds.js';
export { withStartCommand } from '../stored/start-command.js';
export {
  hasCodeChanged,
  hasTestFileChanged,
  withProjectFound,
  withTestFile,
  withTestsOfRun,
} from '../stored/test-file.js';
