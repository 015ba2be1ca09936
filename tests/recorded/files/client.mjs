// A client file with nothing but operations. Its runs are only planned, so nobody calls them.
export const read = () => null;
export const write = () => undefined;
export const cas = () => true;
