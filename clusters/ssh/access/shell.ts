/**
 * A command line for the shell of whoever logs in, which sshd hands every command to. Each word stands in single
 * quotes, and what some shell finds something to do with even there (`\` in fish, `!` in csh) behind a backslash
 * outside of them, which all shells in use understand. A line end in csh is the exception: no word of ours has one.
 */
export function commandLine(argv: readonly [string, ...string[]]): string {
  return argv.map(quoted).join(' ');
}

function quoted(word: string): string {
  if (word.includes('\0')) throw new RangeError('no word of a command can hold a NUL');
  return `'${word.replace(/['\\!]/g, "'\\$&'")}'`;
}
