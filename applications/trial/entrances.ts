/** Tells whether a trial has failed because its requests went to the wrong place, and corrects that if it can. */
import { orList } from '../../runner/index.js';
import { labelOf, type Node } from '../../src/control/cluster.js';
import { isAddressedByUser, ownershipOf } from '../../src/control/ownership.js';
import { getsClients } from '../../src/control/tiers.js';
import { hintOf, isUsageError } from '../../src/errors.js';
import type { RecordedRequest } from '../../src/history/requests.js';
import type { Run } from '../../src/plugin/system.js';
import { mistake } from '../../targets/client-file/mistake.js';
import type { AppFile } from '../file.js';
import { endpointOf, moveEndpoint } from '../requests/routes.js';
import { FORWARDED_PROTO, portOf, TlsProbe } from './tls-probe.js';

const ABOUT_SITE = /^(host|forwarded|x-forwarded-.*)$/i;
/** What a server answers if the request is meant for another. */
const NOT_HERE = [404, 405];

const isRedirect = ({ status = 0 }: RecordedRequest): boolean => status >= 300 && status < 400;
const isAccepted = ({ status = Infinity }: RecordedRequest): boolean => status < 300;
const isUnheard = ({ status }: RecordedRequest): boolean => status === undefined || status === 400;
const isContainer = ({ instance }: Node): boolean => instance?.endpointAt !== undefined;

/** The nodes that get the requests of a trial. */
export class Entrances {
  constructor(
    private readonly file: Pick<AppFile, 'headers'>,
    private readonly run: Pick<Run, 'cluster' | 'clock' | 'log'>,
    private readonly signal: AbortSignal,
  ) {}

  /**
   * Returns true if later requests use TLS, because these have failed without it. Throws a usage error if a node
   * redirects to https, and that leads nowhere.
   */
  async switchToTls(requests: readonly RecordedRequest[]): Promise<boolean> {
    for (const node of this.run.cluster.nodes) {
      const own = requests.filter((request) => wentTo(request, node));
      if (await this.#secure(node, own)) return true;
    }
    return false;
  }

  /** Adds the other places to which these requests could have gone to the mistake that has ended a trial. */
  withAlternatives<Thrown>(error: Thrown, requests: readonly RecordedRequest[]): Thrown | Error {
    if (!isUsageError(error)) return error;
    const plain = requests.filter(({ service }) => service === undefined);
    const advice = [...this.#aboutOtherServices(plain), ...this.#aboutFront(plain)];
    if (advice.length === 0) return error;
    return mistake(error.message, [hintOf(error) ?? [], advice].flat().join('\n  '));
  }

  async #secure(node: Node, requests: readonly RecordedRequest[]): Promise<boolean> {
    // An address says by itself whether it takes TLS.
    const unheard = isContainer(node) ? requests.find(isUnheard) : undefined;
    if (unheard !== undefined && (await this.#probe(node, unheard)?.isTlsOnly())) return this.#useTls(node);
    const redirected = requests.find(isRedirect);
    const probe = redirected && this.#probe(node, redirected);
    const redirect = await probe?.redirect();
    if (probe === undefined || redirect === undefined) return false;
    const port = endpointOf(node)?.usesTls ? undefined : await probe.portBehind(redirect, node);
    if (port !== undefined) return this.#useTls(node, port);
    const wantsHeader = (await probe.redirect(FORWARDED_PROTO)) === undefined;
    throw wantsHeader ? missingHeader(node) : this.#deadEnd(node, redirect);
  }

  #probe(node: Node, { path }: RecordedRequest): TlsProbe | undefined {
    const { cluster, clock } = this.run;
    const aboutSite = Object.entries(this.file.headers ?? {}).filter(([name]) => ABOUT_SITE.test(name));
    const headers = Object.fromEntries(aboutSite.map(([name, value]) => [name.toLowerCase(), String(value)]));
    const setting = { headers, isUsersAddress: isAddressedByUser(ownershipOf(cluster)), clock, signal: this.signal };
    const endpoint = endpointOf(node);
    return endpoint && new TlsProbe(endpoint, path, setting);
  }

  /** The replicas of a node are configured like it, and the trial may not reach them all. */
  async #useTls(node: Node, port?: number): Promise<true> {
    const tier = node.instance?.tier;
    const isReplica = (other: Node): boolean => other === node || (tier !== undefined && other.instance?.tier === tier);
    for (const replica of this.run.cluster.nodes.filter(isReplica)) {
      const endpoint = port === undefined ? endpointOf(replica) : await replica.instance?.endpointAt?.(port);
      if (endpoint !== undefined) moveEndpoint(replica, { ...endpoint, usesTls: true });
    }
    this.run.log(`requests to ${labelOf(node)} use TLS${port === undefined ? '' : ` on port ${port}`}`);
    return true;
  }

  #deadEnd(node: Node, redirect: URL): Error {
    const message = `${labelOf(node)} redirects requests to ${redirect.origin}`;
    if (!isContainer(node)) return mistake(message, `Use that address: --at ${redirect.origin}`);
    const bypass = this.#bypass();
    if (endpointOf(node)?.usesTls) return mistake(message, [aboutHost(redirect.hostname), ...bypass].join('\n  '));
    const otherPort = 'If it speaks TLS on another port, write that into the test file: export const port = 4443;';
    return mistake(
      `${message}, but does not speak TLS on port ${portOf(redirect)}`,
      [...bypass, otherPort].join('\n  '),
    );
  }

  #aboutOtherServices(requests: readonly RecordedRequest[]): string[] {
    const isKnownHere = ({ method, path }: RecordedRequest): boolean =>
      requests.some((other) => other.method === method && other.path === path && isAccepted(other));
    const refusals = requests.filter(({ status = 0, isExpected }) => NOT_HERE.includes(status) && !isExpected);
    const refused = refusals.findLast((request) => !isKnownHere(request));
    const others = this.#services((node) => node.instance?.hasHttpPort === true && !getsClients(node));
    if (refused === undefined || others.length === 0) return [];
    const example = `api.at('${others[0]}').${refused.method.toLowerCase()}(path)`;
    return [`A request can name its service. If ${orList(others)} answers this one, write ${example}.`];
  }

  /** A proxy that has accepted no request may serve another site. */
  #aboutFront(requests: readonly RecordedRequest[]): string[] {
    const isTurnedAway = (request: RecordedRequest): boolean => isUnheard(request) || request.status === 404;
    if (requests.some(isAccepted) || !requests.some(isTurnedAway)) return [];
    const bypass = this.#bypass();
    const usesTls = this.run.cluster.nodes.some((node) => isContainer(node) && endpointOf(node)?.usesTls);
    return bypass.length > 0 || usesTls ? [aboutHost('shop.example'), ...bypass] : [];
  }

  #bypass(): string[] {
    const [service] = this.#services((node) => node.instance?.isBehindProxy === true && !getsClients(node));
    if (service === undefined) return [];
    return [
      `To send the requests straight to ${service}, write its name and the port on which it listens into the test ` +
        `file, as in: export const service = '${service}'; export const port = 3000;`,
    ];
  }

  #services(isMeant: (node: Node) => boolean): string[] {
    return [...new Set(this.run.cluster.nodes.filter(isMeant).flatMap(({ instance }) => instance?.service ?? []))];
  }
}

/** With --at, a request to an outside service has the node of the application. */
function wentTo({ node, service }: RecordedRequest, { name, instance }: Node): boolean {
  return node === name && (service === undefined || [instance?.service, instance?.tier].includes(service));
}

function aboutHost(example: string): string {
  return `If the server expects another host name, write it like this: export const headers = { host: '${example}' };`;
}

function missingHeader(node: Node): Error {
  return mistake(
    `${labelOf(node)} redirects requests to https, unless they seem to come through a proxy that speaks TLS`,
    "Add the header of such a proxy to the test file: export const headers = { 'x-forwarded-proto': 'https' };",
  );
}
