import { existsSync, readFileSync } from 'node:fs';
import { FaultlineError } from '../../../src/errors.js';

/** Where the viewer may lie, built: beside the bundled command, above the compiled modules, or above their sources. */
const PLACES = ['./report-viewer.js', '../../../bundle/report-viewer.js', '../../../dist/bundle/report-viewer.js'];

let script: string | undefined;

/**
 * The script of the report's charts (app/report/viewer), as `npm run build` made it. Throws FaultlineError `no-viewer`
 * if it was not.
 */
export function viewerScript(): string {
  if (script !== undefined) return script;
  const found = PLACES.map((place) => new URL(place, import.meta.url)).find((url) => existsSync(url));
  if (found === undefined)
    throw new FaultlineError('no-viewer', 'the script of the report is missing', { hint: 'Run npm run build.' });
  script = readFileSync(found, 'utf8').trim();
  if (/<\/script|<!--/i.test(script))
    throw new FaultlineError('no-viewer', 'the script of the report could end its own element');
  return script;
}
