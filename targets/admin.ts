/** The administrative calls of known databases and client files, as a run makes them. */
import { messageOf } from '../src/errors.js';
import { adminCallsOf, defineAdmin, type Admin, type AdminCall } from '../src/plugin/admin.js';
import { looksLikeTypo, messageWithPlace } from '../src/plugin/client-errors.js';
import { hide } from '../src/secrets/hide.js';

type Calls = Admin['calls'];

/** Adds calls to those of a system. They replace any of the same name. */
export function withAdminCalls<T extends { readonly admin?: Admin }>(system: T, calls: Calls): T {
  if (Object.keys(calls).length === 0) return system;
  return { ...system, admin: defineAdmin({ ...adminCallsOf(system), ...calls }) };
}

/** Wraps calls so that their descriptions and errors are plain text without secrets. */
export function withPlainOutcomes(calls: Calls): Calls {
  const wrapped =
    (call: AdminCall): AdminCall =>
    async (...args) => {
      const answer = await withPlainError(() => call(...args));
      return typeof answer === 'string' ? hide(answer) : '';
    };
  return Object.fromEntries(Object.entries(calls).map(([name, call]) => [name, wrapped(call)]));
}

/** Runs the user's code. If that fails, throws an error without secrets. */
export async function withPlainError(work: () => unknown): Promise<unknown> {
  const outcome = await attempt(work);
  if ('failure' in outcome) throw new Error(hide(outcome.failure));
  return outcome.answer;
}

/** Keeps only the text of an error, because its other fields may have passwords too. */
async function attempt(work: () => unknown): Promise<{ readonly answer: unknown } | { readonly failure: string }> {
  try {
    return { answer: await work() };
  } catch (error) {
    return { failure: looksLikeTypo(error) ? messageWithPlace(error) : messageOf(error) };
  }
}
