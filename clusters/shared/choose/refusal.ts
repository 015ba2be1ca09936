import { FaultlineError, type Deployment } from '../../../src/internal.js';

/** The part of a deployment that decides what messages call the user's file. */
export type Audience = Pick<Deployment, 'isApplication'>;

/** The file that has the user's settings. */
export const settingsFile = ({ isApplication }: Audience): string =>
  isApplication === true ? 'the test file' : 'the client file';

/** Tells the user to add a setting. Only an application is certain to have a file for it. */
export function addSetting(setting: string, { isApplication }: Audience): string {
  return `add to ${isApplication === true ? 'the test file' : 'a file for --client'}: export const ${setting};`;
}

export function refusal(message: string, hint: string, flag?: string): FaultlineError {
  return new FaultlineError('compose-refused', message, { kind: 'usage', hint, flag });
}
