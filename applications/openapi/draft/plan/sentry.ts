/** Finds out by trial which operations end the draft's login or stop the server. */
import type { AppResponse } from '../../../../src/plugin/app-tests.js';
import { type Clock, NS_PER_MS } from '../../../../src/time/clock.js';
import { type Hazards, nameOf } from './hazards.js';
import { partsOf, type Request } from './plan.js';
import { isOk, NO_ANSWER, type Server } from './server.js';
import { Setback } from './setback.js';

const UNAUTHORIZED = 401;
/** A proxy answers like this for a server that is gone. */
const GONE = [NO_ANSWER, 502, 503, 504];
/** A server may stop this long after it has answered the request to do so. */
const LINGER_MS = 2000;
const SECOND_LOOK_MS = 200;
/** Without a witness, nothing speaks against the server. */
const UNWITNESSED = { status: 200 };

type Sending = () => Promise<AppResponse>;

export interface Watched {
  readonly server: Server;
  readonly hazards: Hazards;
  readonly clock: Clock;
  /** Returns whether there is a new session. */
  readonly logIn: () => Promise<boolean>;
}

/** Why the draft cannot go on at this server. */
export interface Ruin {
  readonly reason: 'logout' | 'stop';
  /** The name of the operation that came last. */
  readonly after: string;
}

/** A write of a new kind is sent alone. A read, the _witness_, then shows whether server and login are intact. */
export class Sentry {
  ruin: Ruin | undefined;
  #witness: string | undefined;
  /** The status that the witness gets without a login, if it needs one. */
  #denial: number | undefined;
  readonly #harmless = new Set<string>();
  readonly #tried: { readonly name: string; readonly endNs: number }[] = [];
  #turn: Promise<unknown> = Promise.resolve();
  readonly #running = new Set<Promise<unknown>>();

  constructor(private readonly watched: Watched) {}

  /** Prefers a path that answers only to a user who is logged in. Any answer shows that the server is running. */
  async chooseWitness(paths: readonly string[]): Promise<void> {
    const { server } = this.watched;
    for (const path of paths) {
      const response = await server.look(path, 'session');
      if (!GONE.includes(response.status)) this.#witness ??= path;
      if (!isOk(response)) continue;
      this.#witness = path;
      const anonymous = await server.look(path, 'nobody');
      if (isOk(anonymous) || GONE.includes(anonymous.status)) continue;
      this.#denial = anonymous.status;
      return;
    }
  }

  /** Throws a setback if the request must not be sent, or turns out to be fatal. */
  async watch(request: Request, send: Sending): Promise<AppResponse> {
    const kind = kindOf(request);
    const isWrite = request.operation.method !== 'GET';
    const guarded = async (): Promise<AppResponse> => {
      this.#refuseHazard(request);
      return await send();
    };
    if (!isWrite || this.#harmless.has(kind)) return await this.pass(guarded, isWrite);
    return await this.#alone(async () => {
      const response = await guarded();
      if (response.status >= 400 && response.status < 500) return response;
      await this.#inspectAfter(nameOf(request.operation));
      this.#refuseHazard(request);
      if (isOk(response)) this.#harmless.add(kind);
      return response;
    });
  }

  /** Sends a request that does no harm. It may still be the first to show what an earlier one has done. */
  async pass(send: Sending, hasWorked = false): Promise<AppResponse> {
    const startNs = this.watched.clock.now();
    const response = await this.#together(send);
    if (GONE.includes(response.status)) await this.#alone(() => this.#checkForStop(startNs));
    const isUnwitnessed = hasWorked && response.status === UNAUTHORIZED && this.#denial === undefined;
    if (!isUnwitnessed) return response;
    return await this.#alone(async () => {
      // Another request may have renewed the login meanwhile.
      let again = await send();
      if (again.status === UNAUTHORIZED)
        await this.#renewLogin(async () => (again = await send()).status !== UNAUTHORIZED);
      return again;
    });
  }

  /** Waits until the last write of a new kind has had its time to stop the server. */
  async linger(): Promise<void> {
    const { clock } = this.watched;
    const { endNs = -Infinity } = this.#tried.at(-1) ?? {};
    const leftMs = LINGER_MS - (clock.now() - endNs) / NS_PER_MS;
    if (this.ruin !== undefined || leftMs <= 0) return;
    await clock.sleep(leftMs);
    await this.#checkForStop(endNs);
  }

  #refuseHazard({ operation }: Request): void {
    const setback = this.watched.hazards.against(operation) ?? (this.ruin && new Setback('cut'));
    if (setback !== undefined) throw setback;
  }

  async #inspectAfter(name: string): Promise<void> {
    const { hazards, clock } = this.watched;
    if (hazards.isSuspect(name)) await clock.sleep(LINGER_MS);
    const endNs = clock.now();
    this.#tried.push({ name, endNs });
    const { status } = await this.#look();
    if (GONE.includes(status)) await this.#checkForStop(endNs);
    else if (status === this.#denial || (status === UNAUTHORIZED && this.#denial !== undefined))
      await this.#renewLogin(async () => isOk(await this.#look()));
  }

  /** A server that stops long after the last new write has some other trouble, which the transport reports. */
  async #checkForStop(sinceNs: number): Promise<void> {
    const { hazards, clock } = this.watched;
    const recent = this.#tried.filter(({ endNs }) => sinceNs - endNs < LINGER_MS * NS_PER_MS).map(({ name }) => name);
    const after = recent.at(-1);
    if (this.ruin !== undefined || after === undefined) return;
    await clock.sleep(SECOND_LOOK_MS);
    if (!GONE.includes((await this.#look()).status)) return;
    hazards.noteStop(recent);
    this.#giveUp({ reason: 'stop', after });
  }

  async #renewLogin(works: () => Promise<boolean>): Promise<void> {
    const { hazards, logIn } = this.watched;
    const after = this.#tried.at(-1)?.name ?? '';
    hazards.noteLogout(after);
    if (!(await logIn()) || !(await works())) this.#giveUp({ reason: 'logout', after });
  }

  async #look(): Promise<Pick<AppResponse, 'status'>> {
    return this.#witness === undefined ? UNWITNESSED : await this.watched.server.look(this.#witness, 'session');
  }

  #giveUp(ruin: Ruin): void {
    this.ruin = ruin;
    this.watched.server.abandon();
  }

  async #together<T>(work: () => Promise<T>): Promise<T> {
    const result = this.#turn.then(work);
    this.#running.add(result);
    return await result.finally(() => this.#running.delete(result));
  }

  #alone<T>(work: () => Promise<T>): Promise<T> {
    const result = Promise.allSettled([this.#turn, ...this.#running]).then(work);
    this.#turn = result.catch(() => undefined);
    return result;
  }
}

/** Requests of one kind have the same operation, fields and fixed values. */
function kindOf({ operation, body }: Request): string {
  const traits = (body === undefined ? [] : partsOf(body)).flatMap((part): readonly unknown[] => {
    if (part.kind === 'object') return part.entries.map(([name]) => name);
    if (part.kind === 'cycle') return part.options;
    return part.kind === 'constant' ? [part.value] : [];
  });
  return JSON.stringify([nameOf(operation), ...traits]);
}
