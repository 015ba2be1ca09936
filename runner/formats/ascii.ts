/** The codes of the characters that the readers of JSON and EDN look for. */
export const NEWLINE = 0x0a;
export const RETURN = 0x0d;
export const SPACE = 0x20;
export const QUOTE = 0x22;
export const HASH = 0x23;
export const PLUS = 0x2b;
export const COMMA = 0x2c;
export const MINUS = 0x2d;
export const DOT = 0x2e;
export const ZERO = 0x30;
export const COLON = 0x3a;
export const SEMICOLON = 0x3b;
export const BACKSLASH = 0x5c;
export const DELETE = 0x7f;
/** `(` and `)` */
export const ROUND = 0x28;
export const ROUND_END = 0x29;
/** `[` and `]` */
export const LIST = 0x5b;
export const LIST_END = 0x5d;
/** `{` and `}` */
export const MAP = 0x7b;
export const MAP_END = 0x7d;

export const isDigit = (code: number): boolean => code >= ZERO && code < COLON;
