/** Node.js cannot make system calls of its own choice, but Perl can, and nearly every Linux has it. */

const CALLS: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  x64: { READ: 0, MMAP: 9, MOUNT: 165, SETDOMAINNAME: 171, SETNS: 308 },
  arm64: { READ: 63, MMAP: 222, MOUNT: 40, SETDOMAINNAME: 162, SETNS: 268 },
};

/** The command that runs a script with the numbers of those calls in `$READ` and so on. Throws on other processors. */
export function perlCommand(script: string, ...args: readonly string[]): readonly [string, ...string[]] {
  const calls = CALLS[process.arch];
  if (calls === undefined) throw new Error(`faultline does not know the system calls of ${process.arch}`);
  const numbers = Object.entries(calls).map(([name, number]) => `my $${name} = ${number};`);
  return ['perl', '-e', `${numbers.join(' ')}\n${script}`, '--', ...args];
}
