/** In the name of a finding, `#` stands for the thread's ID and the column. */
const THREAD = /\bthread '.*?' (?:\([\d#]+\) )?(?=panicked at )/;
/** Older versions of Rust put the message before the place. */
const PLACE = /(panicked at (?:'.*', )?)(?:\S*[\\/])?([^\s\\/]+\.rs:\d+):[\d#]+/;

/** Shortens a panic of Rust to its file, line and message. The rest is long, and differs among runs and machines. */
export function withShortPanic(line: string): string {
  return line.replace(THREAD, '').replace(PLACE, '$1$2');
}
