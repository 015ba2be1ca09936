/** Recognizes a health check that cannot pass, because the image lacks its program. */
import { FaultlineError } from '../../../../src/internal.js';
import { lastCheckOf, type Inspected } from '../../inspect.js';

/** What Docker, Podman and the shells say about a missing program. The group is its name. */
const NOT_FOUND = [
  /exec: "([^"]+)": (?:executable file not found|stat .*no such file)/,
  /executable file `([^`]+)` not found/,
  /sh: (?:(?:line )?\d+: )?(\S+): (?:command )?not found$/m,
];
/** A script that may go on to another program. `|| exit 1` only sets the exit code. */
const HAS_ALTERNATIVE = /\|\|(?!\s*exit\b)|[;\n]/;

/** The program that a container's health check names and could not find. By default, the engine's last check counts. */
export function missingProgram(info: Inspected, output = lastCheckOf(info)?.Output ?? ''): string | undefined {
  const [form, ...words] = info.Config.Healthcheck?.Test ?? [];
  const script = words.join(' ').trim();
  const [program] = NOT_FOUND.flatMap((pattern) => pattern.exec(output)?.[1] ?? []);
  if (program === undefined) return undefined;
  if (form === 'CMD-SHELL' && program === '/bin/sh') return program;
  return script.includes(program) && !HAS_ALTERNATIVE.test(script) ? program : undefined;
}

export function missingProgramError(service: string, program: string): FaultlineError {
  return new FaultlineError('copy-start', `the health check of ${service} cannot pass: its image has no ${program}`, {
    hint: `Add ${program} to the image, or change the healthcheck of ${service} in the compose file.`,
  });
}
