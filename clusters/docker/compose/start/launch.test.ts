import { expect, it } from 'vitest';
import type { Inspected } from '../../inspect.js';
import { turnsOf } from './launch.js';

const container = (service: string, state: object): Inspected =>
  ({
    Config: { Labels: { 'com.docker.compose.service': service } },
    RestartCount: 0,
    State: { Running: false, ExitCode: 0, ...state },
  }) as unknown as Inspected;

const CREATED = { Status: 'created' };
const health = (Status: string) => ({ Running: true, Health: { Status } });

it.each([
  ['service_started', CREATED, 'later: db to start'],
  ['service_started', { ExitCode: 1 }, 'now'],
  ['service_healthy', health('starting'), 'later: the health check of db'],
  ['service_healthy', health('healthy'), 'now'],
  ['service_healthy', health('unhealthy'), 'never: the health check of db'],
  ['service_healthy', { ...health('unhealthy'), Restarting: true }, 'later: the health check of db'],
  ['service_healthy', { ExitCode: 0 }, 'never: the health check of db'],
  ['service_completed_successfully', { Running: true }, 'later: the job db to finish'],
  ['service_completed_successfully', { Running: true, Restarting: true, ExitCode: 1 }, 'later: the job db to finish'],
  ['service_completed_successfully', { ExitCode: 0 }, 'now'],
  ['service_completed_successfully', { ExitCode: 1 }, 'never: the job db to finish'],
])('with %s and %j, the turn is %s', (condition, state, words) => {
  const containers = [container('db', state), container('app', CREATED)];
  const turn = turnsOf({ db: {}, app: { depends_on: { db: { condition } } } }, containers, new Set()).get('app');
  expect(turn?.state === 'now' ? 'now' : `${turn?.state}: ${turn?.what}`).toBe(words);
});

it('holds back only what depends on a service that cannot start', () => {
  const on = (name: string, required = true) => ({
    depends_on: { [name]: { condition: 'service_started', required } },
  });
  const services = { bad: {}, app: on('bad'), front: on('app'), lenient: on('bad', false), db: {} };
  const containers = Object.keys(services).map((name) => container(name, CREATED));
  const turns = [...turnsOf(services, containers, new Set(['bad']))].map(([name, { state }]) => `${name} ${state}`);
  expect(turns).toEqual(['app never', 'front never', 'lenient now', 'db now']);
});
