import { FaultlineError } from '../../../src/index.js';

/** What is done on a host, or FaultlineError `ssh-timeout` that names it. */
export async function inTime<T>(what: string, work: Promise<T>, ms: number): Promise<T> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_, reject) => {
    timer = setTimeout(
      () =>
        reject(
          new FaultlineError('ssh-timeout', `${what}: not done within ${ms / 1000} s`, {
            hint: 'Is the host, or the way to it, overloaded?',
          }),
        ),
      ms,
    );
  });
  work.catch(() => undefined);
  try {
    return await Promise.race([work, late]);
  } finally {
    clearTimeout(timer);
  }
}
