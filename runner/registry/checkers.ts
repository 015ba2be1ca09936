/** The checkers of workloads, for history files. Like models.ts, it loads no cluster, system or nemesis. */
export { checkerOf, judge } from '../../checkers/index.js';
