/** The connections of a native module cannot be watched. All copies of the package that may be loaded share this. */
const shared = globalThis as Record<symbol, { hasNativeModule: boolean } | undefined>;

/** What this process knows about its clients' code. */
export const clientCode = (shared[Symbol.for('faultline.client.code')] ??= { hasNativeModule: false });
