// A client file that exports only operations. The tests only plan runs with it, so these are never called.
export const read = () => null;
export const write = () => undefined;
export const cas = () => true;
