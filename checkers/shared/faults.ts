export { faultsOf, anyInForce as inForce } from '../../src/index.js';
