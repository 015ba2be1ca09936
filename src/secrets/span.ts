/** Where a secret stands in a text. */
export type Span = readonly [start: number, end: number];
