/** Keeps a run's connection to the engine from being taken for a fault of the system under test. */
import type { Readable } from 'node:stream';
import type Docker from 'dockerode';
import {
  FaultlineError,
  NS_PER_MS,
  stretched,
  timeoutHint,
  type Clock,
  type ClusterContext,
} from '../../../src/internal.js';
import { statusOf } from '../deadline.js';
import type { Engine } from './connect.js';

type Dial = Docker['modem']['dial'];
type Request = Parameters<Dial>[0];
type Context = Pick<ClusterContext, 'defer' | 'onLost'>;

const CLUSTER_GONE = 'cluster-gone';
const PING_MS = 1000;
/** After this many unanswered pings, the engine is gone. Time in which this thread did not run is not counted. */
const MISSED_PINGS = 15;
/** An engine that refuses connections is not merely slow. It may be restarting, which ends its containers. */
const REFUSED_PINGS = 3;
const RETRY_MS = 200;
/** Connections that end within this time of each other were closed together. */
const TOGETHER_NS = 250 * NS_PER_MS;

/**
 * From now on, a request to the engine that loses its connection is repeated if that is safe. Otherwise the run is
 * void, as it is if the engine stops answering. The teardown then throws FaultlineError `cluster-gone`.
 */
export function holdLifeline(engine: Pick<Engine, 'docker' | 'describe'>, clock: Clock, context: Context): void {
  const lifeline = new Lifeline(engine, clock, context.onLost);
  context.defer('stop', () => lifeline.confirm());
  context.defer('disconnect', () => lifeline.release());
}

class Lifeline {
  readonly #dial: Dial;
  readonly #released = new AbortController();
  /** Ends each request that has no answer yet. */
  readonly #pending = new Set<(error: Error) => void>();
  #answeredNs: number;
  #missed = 0;
  #refused = 0;
  /** Set while the engine is gone. */
  #absence: FaultlineError | undefined;
  /** Why the run is void, if a connection was closed that cannot be resumed. */
  #closure: FaultlineError | undefined;
  /** The latest absence, also if the engine has come back since. */
  #lastAbsence: FaultlineError | undefined;
  #cutNs = -Infinity;
  #attachmentEndNs = -Infinity;

  constructor(
    private readonly engine: Pick<Engine, 'docker' | 'describe'>,
    private readonly clock: Clock,
    private readonly onLost: Context['onLost'],
  ) {
    const { modem } = engine.docker;
    this.#dial = modem.dial.bind(modem);
    this.#answeredNs = clock.now();
    modem.dial = (request, callback = () => undefined) =>
      void this.#ask(request).then(
        (answer) => callback(null, answer),
        (error: Error) => callback(error, null),
      );
    void this.#keepPinging();
    this.#openCanary();
  }

  /** Throws if the engine, and not the system, explains what the run has seen. */
  async confirm(): Promise<void> {
    await this.engine.docker.ping().catch(() => undefined);
    const cause = this.#lastAbsence ?? this.#closure;
    if (cause !== undefined) throw cause;
  }

  release(): void {
    this.#released.abort();
    this.engine.docker.modem.dial = this.#dial;
    for (const end of this.#pending) end(new Error('the run has let go of the engine'));
  }

  async #ask(request: Request): Promise<object | null> {
    for (;;) {
      if (this.#absence !== undefined) throw this.#absence;
      try {
        return await new Promise((resolve, reject) => {
          this.#pending.add(reject);
          void this.#send(request)
            .then(resolve, reject)
            .finally(() => this.#pending.delete(reject));
        });
      } catch (error) {
        if (!isCut(error) || isUpload(request) || this.#released.signal.aborted) throw error;
        if (!isRepeatable(request)) throw this.#close('a request that may or may not have taken effect');
      }
      await this.clock.sleep(RETRY_MS, this.#released.signal);
    }
  }

  /** Makes one attempt, and notes what it shows about the connection. */
  #send(request: Request): Promise<object | null> {
    return new Promise((resolve, reject) => {
      // The modem changes the request that it gets.
      this.#dial({ ...request }, (error, answer) => {
        if (error === null || statusOf(error) !== undefined) this.#noteAnswer();
        if (isCut(error) && !isUpload(request)) this.#noteEnd('cut');
        if (error !== null) return reject(error);
        if (request.hijack === true) (answer as Readable).once('close', () => this.#noteEnd('attachment'));
        resolve(answer);
      });
    });
  }

  #noteAnswer(): void {
    this.#answeredNs = this.clock.now();
    this.#missed = 0;
    this.#refused = 0;
    this.#absence = undefined;
  }

  /** The stream of a command or a helper does not show whether it is complete, but other connections do. */
  #noteEnd(what: 'cut' | 'attachment'): void {
    if (what === 'cut') this.#cutNs = this.clock.now();
    else this.#attachmentEndNs = this.clock.now();
    if (Math.abs(this.#cutNs - this.#attachmentEndNs) < TOGETHER_NS) this.#close('the stream of a helper or a command');
  }

  /** A request that never ends by itself, so that there always is such another connection. */
  #openCanary(): void {
    const { signal: abortSignal } = this.#released;
    const reopen = (): void => {
      if (abortSignal.aborted) return;
      this.#noteEnd('cut');
      this.clock.after(RETRY_MS, () => this.#openCanary());
    };
    this.engine.docker.getEvents({ filters: { label: ['faultline.nothing'] }, abortSignal }).then(
      (events) => events.on('error', reopen).resume(),
      () => undefined,
    );
  }

  async #keepPinging(): Promise<void> {
    const { signal } = this.#released;
    while (
      await this.clock.sleep(PING_MS, signal).then(
        () => true,
        () => false,
      )
    ) {
      if (this.#missed++ >= stretched(MISSED_PINGS) || this.#refused >= stretched(REFUSED_PINGS)) this.#giveUp();
      const abortSignal = this.clock.within(MISSED_PINGS * PING_MS, signal);
      this.#send({ path: '/_ping', method: 'GET', statusCodes: { 200: true }, abortSignal }).catch((error: unknown) => {
        if (isCut(error)) this.#refused++;
      });
    }
  }

  #giveUp(): void {
    const message = `The Docker engine has not answered since second ${secondOf(this.#answeredNs)}, so the run is void`;
    const check = `Check the engine at ${this.engine.describe}, and then run faultline clean.`;
    const hint = this.#refused > 0 ? check : `${check} ${timeoutHint()}`;
    this.#absence ??= new FaultlineError(CLUSTER_GONE, message, { hint });
    this.#lastAbsence = this.#absence;
    this.onLost(this.#absence);
    for (const end of this.#pending) end(this.#absence);
  }

  #close(what: string): FaultlineError {
    const when = `in second ${secondOf(this.clock.now())}`;
    this.#closure ??= new FaultlineError(
      CLUSTER_GONE,
      `A connection to the Docker engine was closed ${when}. It carried ${what}, so the run is void`,
      { hint: `Check the engine at ${this.engine.describe}, and any proxy or VPN on the way to it.` },
    );
    this.onLost(this.#closure);
    return this.#closure;
  }
}

/** Whether a request has lost its connection or got none, as opposed to being answered or called off. */
function isCut(error: unknown): boolean {
  if (!(error instanceof Error) || error instanceof FaultlineError) return false;
  return statusOf(error) === undefined && error.name !== 'AbortError';
}

/** An upload also breaks off if its source fails or the engine refuses it. Its caller reports that. */
const isUpload = ({ file }: Request): boolean => file !== undefined && !Buffer.isBuffer(file);

function isRepeatable({ method, path }: Request): boolean {
  return method === 'GET' || method === 'HEAD' || method === 'DELETE' || /\/wait\??$/.test(path);
}

const secondOf = (ns: number): number => Math.floor(ns / (1000 * NS_PER_MS));
