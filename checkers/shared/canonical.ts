export { canonical } from '../../src/index.js';
