import { serviceOf, type Inspected } from '../../inspect.js';
import type { Service } from '../read/project.js';

/** The engine doubles its delay before each restart, so these take 13 seconds. */
export const MAX_RESTARTS = 7;

type Services = Readonly<Record<string, Service>>;

/** Whether a service that has not started yet may start. `on` is the service that keeps it back. */
export type Turn =
  | { readonly state: 'now' }
  | { readonly state: 'later' | 'never'; readonly on: string; readonly what: string };

export function hasFailed({ State, RestartCount }: Inspected): boolean {
  return (!State.Running && State.Status !== 'created') || RestartCount > MAX_RESTARTS;
}

/**
 * Applies `depends_on` to the services that have not started. Compose would do that too, but it gives up on all of them
 * once the condition of any fails. `broken` are those that the engine could not start.
 */
export function turnsOf(
  services: Services,
  containers: readonly Inspected[],
  broken: { has(service: string): boolean },
): ReadonlyMap<string, Turn> {
  const containersOf = (name: string): Inspected[] => containers.filter((info) => serviceOf(info) === name);
  const isUnstarted = (name: string): boolean => containersOf(name).some(({ State }) => State.Status === 'created');
  /** What one dependency allows. */
  const turnAfter = (on: string, condition: string): Turn => {
    if (broken.has(on)) return { state: 'never', on, what: `${on} to start` };
    if (!isUnstarted(on)) return conditionOf(on, condition, containersOf(on));
    const earlier = turnOf(on);
    return earlier.state === 'now' ? { state: 'later', on, what: `${on} to start` } : earlier;
  };
  const turnOf = (name: string): Turn => {
    const waits = Object.entries(services[name]?.depends_on ?? {}).flatMap(([on, { condition, required }]) => {
      const turn = turnAfter(on, condition);
      const isDispensable = turn.state === 'never' && required === false;
      return turn.state === 'now' || isDispensable ? [] : [turn];
    });
    return waits.find(({ state }) => state === 'never') ?? waits[0] ?? { state: 'now' };
  };
  const names = Object.keys(services).filter((name) => isUnstarted(name) && !broken.has(name));
  return new Map(names.map((name) => [name, turnOf(name)]));
}

function conditionOf(on: string, condition: string, containers: readonly Inspected[]): Turn {
  const waitFor = (what: string, isMet: (info: Inspected) => boolean, isHopeless: typeof isMet): Turn => {
    const unmet = containers.filter((info) => !isMet(info));
    if (unmet.length === 0) return { state: 'now' };
    return { state: unmet.some(isHopeless) ? 'never' : 'later', on, what };
  };
  if (condition === 'service_completed_successfully')
    return waitFor(`the job ${on} to finish`, hasEndedWell, hasFailed);
  if (condition === 'service_healthy') return waitFor(`the health check of ${on}`, isHealthy, staysUnhealthy);
  return { state: 'now' };
}

export const hasEndedWell = ({ State }: Inspected): boolean => !State.Running && State.ExitCode === 0;

const isHealthy = ({ State }: Inspected): boolean =>
  State.Running && !State.Restarting && (State.Health?.Status ?? 'healthy') === 'healthy';

/** The engine also calls a container unhealthy while it waits to restart it. */
const staysUnhealthy = (info: Inspected): boolean =>
  hasFailed(info) || (info.State.Health?.Status === 'unhealthy' && !info.State.Restarting);
