export { latencyChart } from './latency.js';
export { throughputChart } from './throughput.js';
export { clockChart } from './clock.js';
