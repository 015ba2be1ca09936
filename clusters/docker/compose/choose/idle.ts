/** Recognizes dev containers, which only wait for someone to start the server in them. */
import type { Deployment } from '../../../../src/internal.js';
import { partsOf } from '../../../shared/choose/application/parts.js';
import { imageName } from '../../../shared/choose/candidate.js';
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
/** The entry points of these images only run the command. */
const RUNTIME = /^(node|php|bun|deno)$/;

export const STARTS_NO_SERVER = 'starts no server: its command only sleeps or waits';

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
export function refuseIdle(services: Group, deployment: Deployment): void {
  const { service: named = [], planned, outside = {} } = deployment;
  // The nodes of a plan have answered before.
  if (planned !== undefined) return;
  const idle = idleAmong(services).filter((service) => !mayServeAnyway(service, deployment));
  const parts = partsOf(services, []);
  const mayAnswerInstead = (other: Classified, sleeper: Classified): boolean => {
    if (idle.includes(other) || other.name in outside) return false;
    const part = parts.get(other);
    if (part === 'proxy' || part === 'frontend') return !uses(other, sleeper);
    return part === 'server' || part === 'unknown';
  };
  const isApplication = (sleeper: Classified): boolean =>
    named.length > 0 ? named.includes(sleeper.name) : !services.some((other) => mayAnswerInstead(other, sleeper));
  const application = idle.find(isApplication);
  if (application === undefined) return;
  throw refusal(`${application.name} ${STARTS_NO_SERVER}`, howToStart(application.name, idle.length > 1));
}

/** An entry point or a script may start a server before it goes to sleep. Only a start can tell. */
function mayServeAnyway(service: Classified, { service: named = [], port }: Deployment): boolean {
  const { name, argv, isBuilt, files, published, exposed } = service;
  const [first = ''] = argv;
  const isOfRuntime = isBuilt !== true && !(first in files) && RUNTIME.test(imageName(service));
  const runsMore = !onlyWaits(argv) || (ENTRY_SCRIPT.test(first) && !isOfRuntime);
  const hasPort = published.length + exposed.length > 0 || (named.includes(name) && port !== undefined);
  return runsMore && hasPort;
}

/** `hasRivals` says that other services are idle too, so that the command must name this one. */
export function howToStart(service: string, hasRivals: boolean): string {
  const value = hasRivals ? `{ '${service}': 'npm start' }` : "'npm start'";
  return (
    `Say how to start the server in the test file, as in: export const command = ${value};\n  ` +
    'Unless the compose file shows its port, add: export const port = 3000;'
  );
}
