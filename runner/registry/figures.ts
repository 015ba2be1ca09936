/** The constants of built-in plug-ins that the reference quotes. */
export { START_MS as APP_START_MS } from '../../clusters/host/plan.js';
