export { githubAnnotation, githubLog } from './github.js';
export { gitlabLog } from './gitlab.js';
export { junitXml } from './junit.js';
export { plainLog, type CiLog } from './log.js';
export { stepSummary } from './step-summary.js';
