/** Finds the user's code in a stack. */
import { realpathSync } from 'node:fs';
import { findSourceMap, type SourceOrigin } from 'node:module';
import { isAbsolute, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packageFolder } from '../package-folder.js';

export interface Frame {
  readonly functionName: string;
  /** A URL or a path. */
  readonly scriptName: string;
  /** Both count from 1. */
  readonly lineNumber: number;
  readonly columnNumber: number;
}

let ownFolders: readonly string[] | undefined;

/**
 * The function that faultline or the event loop has called, if it is not faultline's own. A frame of the user's is
 * preferred to one of a package. `frames` begin with the innermost.
 */
export function foreignCall(frames: readonly Frame[]): Frame | undefined {
  const folders = (ownFolders ??= ['dist', 'bin'].map((name) => join(realpathSync(packageFolder()), name, sep)));
  const isForeign = (path: string): boolean => isAbsolute(path) && !folders.some((own) => path.startsWith(own));
  const foreign = frames.filter(({ scriptName }) => isForeign(pathOf(scriptName)));
  return foreign.findLast(({ scriptName }) => !scriptName.includes('node_modules')) ?? foreign.at(-1);
}

/** Such as `read (client.mjs:4)`. */
export function describeFrame({ functionName, scriptName, lineNumber, columnNumber }: Frame): string {
  const origin: Partial<SourceOrigin> = findSourceMap(scriptName)?.findOrigin(lineNumber, columnNumber) ?? {};
  const place = `${relative('.', pathOf(scriptName))}:${origin.lineNumber ?? lineNumber}`;
  return functionName === '' ? `the code at ${place}` : `${functionName} (${place})`;
}

const pathOf = (script: string): string => (script.startsWith('file:') ? fileURLToPath(script) : script);
