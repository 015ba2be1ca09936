/** Finds the port on which a service of an application answers HTTP. */
import type { Candidate } from '../candidate.js';
import { settingOf } from '../settings.js';

/** SSH, TLS, the debuggers of Ruby, Go, Java, Python, PHP and Node.js, live reloading, and gRPC. */
const NOT_HTTP = [22, 443, 8443, 1234, 2345, 40_000, 5005, 5678, 9003, 9229, 24_678, 35_729, 50_051];
/** If a service has several ports, these come first. */
const USUAL = [80, 8080, 8000, 3000];
const VARIABLES = ['PORT', 'HTTP_PORT', 'SERVER_PORT', 'APP_PORT', 'ASPNETCORE_HTTP_PORTS'];
/** As in `--port 8000`, `-p 3000`, `--bind :8000` and `runserver 0.0.0.0:8000`. */
const IN_COMMAND = /(?:(?:--(?:server\.)?port|-p)[ =]|(?:0\.0\.0\.0|\[::\]|[ =]0?):)(\d{2,5})\b/g;

/** What the compose file publishes says most, and what the image exposes least. */
export function httpPortOf(service: Candidate & { readonly declared: Candidate }): number | undefined {
  const { published, exposed, declared } = service;
  const inVariables = VARIABLES.map((variable) => Number(settingOf(service, variable)));
  const configured = [...portsInCommand(service), ...inVariables].filter(mayBeHttp);
  const confirmed = configured.find((port) => published.includes(port));
  return confirmed ?? likeliest(published) ?? configured[0] ?? likeliest(declared.exposed) ?? likeliest(exposed);
}

/** Whether it has a port that does not come from an image or from variables, which its workers would share. */
export function declaresPort({ declared }: { readonly declared: Candidate }): boolean {
  return [...declared.published, ...declared.exposed, ...portsInCommand(declared)].some(mayBeHttp);
}

function portsInCommand({ main }: Candidate): number[] {
  return [...` ${main?.args.join(' ') ?? ''}`.matchAll(IN_COMMAND)].map(([, port]) => Number(port));
}

const mayBeHttp = (port: number): boolean => port > 0 && !NOT_HTTP.includes(port);

function likeliest(ports: readonly number[]): number | undefined {
  return USUAL.find((port) => ports.includes(port)) ?? ports.find(mayBeHttp);
}
