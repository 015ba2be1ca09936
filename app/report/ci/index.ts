export { githubAnnotation, githubLog } from './log.js';
export { gitlabLog } from './log.js';
export { junitXml } from './junit.js';
export { plainLog, type CiLog } from './log.js';
export { stepSummary } from './step-summary.js';
