export { pairFaults } from './faults.js';
