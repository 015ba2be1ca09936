import type { KnownDatabase } from '../src/index.js';

/** The databases that need no client file, in the order in which their handshakes are tried. */
export const KNOWN_DATABASES: readonly KnownDatabase[] = [];
