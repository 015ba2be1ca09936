/** How the name of a run's private folder begins. */
export const PRIVATE_PREFIX = 'faultline-run-';

const PRIVATE_FOLDER = new RegExp(String.raw`(?:/[^\s/"']+){0,12}/${PRIVATE_PREFIX}\w{6}/`, 'g');

/** Makes the paths in a node's output relative to the private folder, whose name differs in every life. */
export function withRelativePaths(line: string): string {
  return line.replaceAll(PRIVATE_FOLDER, '');
}
