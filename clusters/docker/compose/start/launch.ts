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
  const turnOf = (name: string): Turn => {
    const waits = Object.entries(services[name]?.depends_on ?? {}).flatMap(([on, { condition, required }]): Turn[] => {
      const turn: Turn = broken.has(on)
        ? { state: 'never', on, what: `${on} to start` }
        : isUnstarted(on)
          ? behind(turnOf(on), on)
          : conditionOf(on, condition, containersOf(on));
      return turn.state === 'now' || (turn.state === 'never' && required === false) ? [] : [turn];
    });
    return waits.find(({ state }) => state === 'never') ?? waits[0] ?? { state: 'now' };
  };
  const names = Object.keys(services).filter((name) => isUnstarted(name) && !broken.has(name));
  return new Map(names.map((name) => [name, turnOf(name)]));
}

const behind = (turn: Turn, on: string): Turn =>
  turn.state === 'now' ? { state: 'later', on, what: `${on} to start` } : turn;

function conditionOf(on: string, condition: string, containers: readonly Inspected[]): Turn {
  const turn = (what: string, isMet: (info: Inspected) => boolean, isHopeless: typeof isMet): Turn => {
    const unmet = containers.filter((info) => !isMet(info));
    return unmet.length === 0 ? { state: 'now' } : { state: unmet.some(isHopeless) ? 'never' : 'later', on, what };
  };
  if (condition === 'service_completed_successfully')
    return turn(`the job ${on} to finish`, ({ State }) => !State.Running && State.ExitCode === 0, hasFailed);
  if (condition !== 'service_healthy') return { state: 'now' };
  return turn(
    `the health check of ${on}`,
    ({ State }) => State.Running && !State.Restarting && (State.Health?.Status ?? 'healthy') === 'healthy',
    // The engine also calls a container unhealthy while it waits to restart it.
    (info) => hasFailed(info) || (info.State.Health?.Status === 'unhealthy' && !info.State.Restarting),
  );
}
