import { allowListenersForAllNodes } from '../../runner/shared/listeners.js';

// The command does this when it starts, but many tests simulate a cluster in their own process.
allowListenersForAllNodes();
