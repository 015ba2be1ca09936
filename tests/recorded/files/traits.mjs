// A client file without operations, which only adds to what faultline knows about a database.
export const status = (node) => ({ role: 'follower', term: node.port });
export const transfer = (leader, to) => [leader, to];
export const compact = (node) => node;
export const detectionMs = 4000;
export const survivesPower = true;
export const logPatterns = [/broken invariant/];
