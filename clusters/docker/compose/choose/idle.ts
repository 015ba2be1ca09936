/** Recognizes dev containers, which only wait for someone to start the server in them. */
import type { Deployment, FaultlineError } from '../../../../src/index.js';
import { partsOf } from '../../../shared/choose/application/parts.js';
import { callsIn, lastPart } from '../../../shared/choose/command.js';
import type { Classified, Group } from '../../../shared/choose/kinds.js';
import { refusal } from '../../../shared/choose/refusal.js';
import { uses } from '../../../shared/choose/ties.js';

/** Without a script, these wait for their terminal. */
const INTERPRETER = /^((ba|da|a|z)?sh|fish|node|python[\d.]*|irb|jshell|cat)$/;
const WAITS = /^(sleep|tail|pause)$/;
/** What a script does around its waiting. */
const FILLER = /^(echo|printf|true|:|wait|trap|exit)$/;
const ENTRY_SCRIPT = /entrypoint|\.sh$/;

/** Whether a command does nothing but keep its container alive. */
export function onlyWaits(argv: readonly string[]): boolean {
  const calls = callsIn(argv).filter(({ program }) => !FILLER.test(program));
  if (calls.length > 0 && calls.every(({ program }) => WAITS.test(program))) return true;
  const last = lastPart(argv.findLast((word) => !word.startsWith('-')) ?? '');
  return INTERPRETER.test(last) && calls.every(({ program }) => program === last);
}

/** The services that may be dev containers. A script may also install packages before it goes to sleep. */
export function idleAmong(services: Group): Group {
  return services.filter(({ database, sleeps, argv }) => database === undefined && (sleeps || onlyWaits(argv)));
}

/** Throws if the application can only be in a service that starts no server. */
export function refuseIdle(services: Group, { service: named = [], planned }: Deployment): void {
  // The nodes of a plan have answered before.
  if (planned !== undefined) return;
  const idle = idleAmong(services).filter((service) => !mayServeAnyway(service));
  const parts = partsOf(services, []);
  const mayAnswerInstead = (other: Classified, sleeper: Classified): boolean => {
    if (idle.includes(other)) return false;
    const part = parts.get(other);
    if (part === 'proxy' || part === 'frontend') return !uses(other, sleeper);
    return part === 'server' || part === 'unknown';
  };
  const isApplication = (sleeper: Classified): boolean =>
    named.length > 0 ? named.includes(sleeper.name) : !services.some((other) => mayAnswerInstead(other, sleeper));
  const application = idle.find(isApplication);
  if (application !== undefined) throw startsNoServer(application.name, idle.length > 1);
}

/** The project's own entry point may start a server in the background. Only a start can tell. */
function mayServeAnyway({ argv: [first = ''], isBuilt, files, published, exposed }: Classified): boolean {
  const isOwnScript = ENTRY_SCRIPT.test(first) && (isBuilt === true || first in files);
  return isOwnScript && published.length + exposed.length > 0;
}

/** `hasRivals` says that other services are idle too, so that the command must name this one. */
export function startsNoServer(service: string, hasRivals: boolean): FaultlineError {
  return refusal(`${service} starts no server: its command only sleeps or waits`, howToStart(service, hasRivals));
}

export function howToStart(service: string, hasRivals: boolean): string {
  const value = hasRivals ? `{ '${service}': 'npm start' }` : "'npm start'";
  return (
    `Write the command that starts the server in ${service} into the test file, as in: export const command = ${value}; ` +
    'Unless the compose file shows its port, add: export const port = 3000;'
  );
}
