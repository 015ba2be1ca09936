/** Finds the port on which a service of an application answers HTTP. */
import type { Candidate } from '../candidate.js';
import { settingOf } from '../settings.js';

const TLS = [443, 8443];
/** SSH, the debuggers of Ruby, Go, Java, Python, PHP and Node.js, live reloading, and gRPC. */
const UNLIKELY = [22, 1234, 2345, 40_000, 5005, 5678, 9003, 9229, 24_678, 35_729, 50_051];
/** If a service has several ports, these come first. */
const USUAL = [80, 8080, 8000, 3000];
const VARIABLES = ['PORT', 'HTTP_PORT', 'SERVER_PORT', 'APP_PORT', 'ASPNETCORE_HTTP_PORTS'];
/** As in `--port 8000`, `-p 3000`, `--bind :8000` and `runserver 0.0.0.0:8000`. */
const IN_COMMAND = /(?:(?:--(?:server\.)?port|-p)[ =]|(?:0\.0\.0\.0|\[::\]|[ =]0?):)(\d{2,5})\b/g;

/** What the compose file publishes says most, and what the image exposes least. An only port is always tried. */
export function httpPortOf(service: Candidate & { readonly declared: Candidate }): number | undefined {
  const { published, exposed, declared } = service;
  const inVariables = VARIABLES.map((variable) => Number(settingOf(service, variable)));
  const configured = [...portsInCommand(service), ...inVariables].filter((port) => port > 0);
  const plain = configured.filter(isPlain);
  const choices = [
    plain.find((port) => published.includes(port)),
    likeliest(published),
    plain[0],
    published.find(isForTls),
    likeliest(declared.exposed),
    likeliest(exposed),
    [...configured, ...exposed].find(isForTls),
    onlyOne(published),
    onlyOne([...published, ...configured, ...exposed]),
  ];
  return choices.find((port) => port !== undefined);
}

/** Whether it has a port that does not come from an image or from variables, which its workers would share. */
export function declaresPort(service: Candidate & { readonly declared: Candidate }): boolean {
  const { declared } = service;
  const ports = [...declared.published, ...declared.exposed, ...portsInCommand(declared)];
  return ports.some((port) => isPlain(port) || port === httpPortOf(service));
}

/** Whether a port usually belongs to another protocol. */
export const isUnlikely = (port: number): boolean => UNLIKELY.includes(port);

const isForTls = (port: number): boolean => TLS.includes(port);
const isPlain = (port: number): boolean => !isForTls(port) && !isUnlikely(port);

function portsInCommand({ main }: Candidate): number[] {
  return [...` ${main?.args.join(' ') ?? ''}`.matchAll(IN_COMMAND)].map(([, port]) => Number(port));
}

function likeliest(ports: readonly number[]): number | undefined {
  return USUAL.find((port) => ports.includes(port)) ?? ports.find(isPlain);
}

function onlyOne(ports: readonly number[]): number | undefined {
  return new Set(ports).size === 1 ? ports[0] : undefined;
}
