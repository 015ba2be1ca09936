import type { NamedCode } from '../../targets/user-code.js';
import type { Application } from '../load.js';

/** Loads the test file of `--app`, if there is one. Other runs do not wait for the code that tests applications. */
export async function applicationIn({ app, tests }: NamedCode): Promise<Application | undefined> {
  if (app === undefined) return undefined;
  const { loadApplication } = await import('../load.js');
  return loadApplication(app, tests);
}
