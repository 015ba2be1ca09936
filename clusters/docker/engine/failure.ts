import { FaultlineError, messageOf, timeoutHint } from '../../../src/internal.js';
import { describeAddress, isNamedPipe, type EngineAddress } from './address.js';

/** Creates FaultlineError `engine-down` with the address, the reason and a remedy. */
export function engineDown(address: EngineAddress, error: unknown): FaultlineError {
  const [why, hint] = reasonAndRemedy(address, error);
  return new FaultlineError(
    'engine-down',
    `No Docker engine answers at ${describeAddress(address)} (${address.source}): ${why}`,
    { hint, cause: error },
  );
}

/** The engine did not respond in time. */
export class NoAnswer extends Error {
  constructor(readonly ms: number) {
    super(`no answer within ${ms / 1000} s`);
  }
}

const START_HERE =
  process.platform === 'linux'
    ? 'the engine (on Debian: `apt-get install docker.io`, then `systemctl start docker` or `dockerd` in the ' +
      'background)'
    : 'Docker Desktop';
const START = `Start ${START_HERE}, or choose another engine with DOCKER_HOST or \`docker context use\`.`;

const TRY_DOCKER = 'Check that `docker version` works with the same DOCKER_HOST.';

/** The codes and messages of Node's TLS errors. */
const TLS_CODE = /^(ERR_SSL|ERR_TLS|ERR_OSSL|EPROTO|CERT_|UNABLE_TO|DEPTH_ZERO|SELF_SIGNED)/;
const TLS_MESSAGE = /certificate|SSL routines|PEM/;
/** How a plain request to a port with TLS ends. */
const NOT_PLAIN_HTTP = /HTTPS server|socket hang up|Parse Error/;

type Explanation = readonly [reason: string, remedy: string];

function reasonAndRemedy(address: EngineAddress, error: unknown): Explanation {
  if (error instanceof NoAnswer) return [error.message, timeoutHint()];
  const code = (error as { readonly code?: unknown } | undefined)?.code;
  const message = messageOf(error);
  if (address.kind === 'ssh') return explainSsh(code, message);
  if (isNamedPipe(address)) return explainPipe(code, message);
  const explanation = explainSystemError(address, code) ?? explainTls(address, code, message);
  return explanation ?? [message.trim(), TRY_DOCKER];
}

function explainSystemError(address: EngineAddress, code: unknown): Explanation | undefined {
  switch (code) {
    case 'ENOENT':
      return ['ENOENT: there is no such socket', START];
    case 'ENOTSOCK':
      return ['ENOTSOCK: this file is not a socket', START];
    case 'EACCES':
    case 'EPERM':
      return [
        `${code}: this user may not use the socket`,
        'Add the user to the group of the socket (`sudo usermod -aG docker $USER`, then log in again), or run as root.',
      ];
    case 'ECONNREFUSED':
      return [
        'ECONNREFUSED: nothing is listening there',
        address.kind === 'socket'
          ? `The engine is not running. ${START}`
          : 'Check that the engine is running and listening on that port (`dockerd -H tcp://...`).',
      ];
    case 'ENOTFOUND':
    case 'EAI_AGAIN':
      return [`${code}: the host name cannot be resolved`, 'Check the name in DOCKER_HOST.'];
    case 'EHOSTUNREACH':
    case 'ENETUNREACH':
    case 'ETIMEDOUT':
      return [`${code}: the host cannot be reached`, 'Check that the host is up and has a route.'];
    default:
      return undefined;
  }
}

function explainPipe(code: unknown, message: string): Explanation {
  if (code === 'ENOENT') return ['ENOENT: there is no such pipe', START];
  if (code === 'EACCES' || code === 'EPERM')
    return [`${code}: this user may not use the pipe`, 'Add the user to the group docker-users, then sign in again.'];
  return [message.trim(), TRY_DOCKER];
}

function explainTls(address: EngineAddress, code: unknown, message: string): Explanation | undefined {
  if (address.kind !== 'tcp') return undefined;
  const usesTls = address.tls !== undefined;
  if (isTlsError(code, message)) return [`TLS: ${message}`, tlsRemedy(usesTls)];
  if (usesTls || !NOT_PLAIN_HTTP.test(message)) return undefined;
  return [
    message,
    'The server does not speak plain HTTP. An engine with TLS needs DOCKER_TLS_VERIFY=1 and DOCKER_CERT_PATH.',
  ];
}

function isTlsError(code: unknown, message: string): boolean {
  if (typeof code === 'string' && TLS_CODE.test(code)) return true;
  if (code === 'ECONNRESET' && message.includes('TLS')) return true;
  return TLS_MESSAGE.test(message);
}

function tlsRemedy(used: boolean): string {
  return used
    ? 'Check that ca.pem, cert.pem and key.pem in DOCKER_CERT_PATH belong to this engine, that its certificate ' +
        'was issued for this host, and that the port uses TLS.'
    : 'Set DOCKER_TLS_VERIFY=1 and DOCKER_CERT_PATH.';
}

function explainSsh(code: unknown, message: string): Explanation {
  if (code === 'ENOENT')
    return ['there is no ssh command on this machine', 'Install it (on Debian: `apt-get install openssh-client`).'];
  return [message.trim(), sshRemedy(message)];
}

function sshRemedy(message: string): string {
  if (message.includes('timed out')) return timeoutHint();
  if (message.includes('Permission denied'))
    return 'The host rejected your keys. Add the right one with `ssh-add`; faultline never prompts.';
  if (/verification failed/i.test(message))
    return 'The host is unknown or its key has changed. Connect once with ssh to verify it.';
  if (message.includes('docker')) return 'Install the docker command on the host, and allow this user to run it.';
  return 'Check that `ssh` connects with the same user, host and port without prompting.';
}
