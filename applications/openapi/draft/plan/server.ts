/** The server as the draft sees it: every request gets a response, and the work is counted. */
import { randomInt } from 'node:crypto';
import type { AppResponse } from '../../../../src/plugin/app-tests.js';
import { type Clock, NS_PER_MS } from '../../../../src/time/clock.js';
import { NoAnswer, type Send, type Transport } from '../../transport.js';

export interface Bounds {
  readonly requests: number;
  readonly ms: number;
}

/** The status of a request that got no response. */
export const NO_ANSWER = 0;
const SLOW = { ms: 300, medians: 10 };
/** These ask for another try, and these are the pauses before it. */
const BUSY = { statuses: [429, 503], pausesMs: [500, 2000, 5000] };
/** Ids are as long as the longest of a run, so that a name that fits now fits then. */
const ID_WORD = 'draftprobe';
const RUN_TOKENS = [36 ** 6, 36 ** 7] as const;

export function isOk({ status }: Pick<AppResponse, 'status'>): boolean {
  return status >= 200 && status < 300;
}

/** Whether such a response ends the function of a test, instead of being returned to it. */
export function endsCall({ status }: AppResponse): boolean {
  return status >= 500 || [NO_ANSWER, 401, 408, 429, 499].includes(status);
}

export class Server {
  /** Whether a bound has kept any probe from beginning. */
  wasSpent = false;
  readonly #token = randomInt(...RUN_TOKENS).toString(36);
  readonly #writesMs: number[] = [];
  readonly #slow = new WeakSet<AppResponse>();
  #ids = 0;
  #requestsLeft = 0;
  #endMs = 0;
  #isAbandoned = false;

  constructor(
    private readonly transport: Transport,
    private readonly clock: Clock,
  ) {}

  /** Begins a stage of the work. */
  allow({ requests, ms }: Bounds): void {
    this.#requestsLeft = requests;
    this.#endMs = this.#nowMs + ms;
  }

  /** No probe begins after this. */
  abandon(): void {
    this.#isAbandoned = true;
  }

  /** Whether the stage has reached a bound. A probe that has begun may still finish. */
  get isSpent(): boolean {
    const isSpent = this.#requestsLeft <= 0 || this.#nowMs >= this.#endMs;
    this.wasSpent ||= isSpent;
    return isSpent || this.#isAbandoned;
  }

  /** An id of the form that a round gets in a run. */
  newId(): string {
    return `${ID_WORD}-${this.#token}-${String(++this.#ids).padStart(6, '0')}`;
  }

  async send(...request: Parameters<Send>): Promise<AppResponse> {
    let response = await this.#sendOnce(request);
    for (const pauseMs of BUSY.pausesMs) {
      if (!BUSY.statuses.includes(response.status) || this.isSpent) break;
      await this.clock.sleep(pauseMs);
      response = await this.#sendOnce(request);
    }
    return response;
  }

  look(...request: Parameters<Transport['look']>): Promise<AppResponse> {
    return responseOf(this.transport.look(...request));
  }

  /** Whether a write took far longer than most, which a busy machine does not explain. */
  wasSlow(response: AppResponse): boolean {
    return this.#slow.has(response);
  }

  get #nowMs(): number {
    return this.clock.now() / NS_PER_MS;
  }

  #notePace(response: AppResponse, ms: number): void {
    this.#writesMs.push(ms);
    if (ms < SLOW.ms) return;
    const median = this.#writesMs.toSorted((a, b) => a - b)[Math.floor(this.#writesMs.length / 2)] ?? ms;
    if (ms > SLOW.medians * median) this.#slow.add(response);
  }

  async #sendOnce(request: Parameters<Send>): Promise<AppResponse> {
    const [method] = request;
    this.#requestsLeft--;
    const startMs = this.#nowMs;
    const response = await responseOf(this.transport.send(...request));
    if (method !== 'GET' && response.status !== NO_ANSWER) this.#notePace(response, this.#nowMs - startMs);
    return response;
  }
}

async function responseOf(request: Promise<AppResponse>): Promise<AppResponse> {
  try {
    return await request;
  } catch (error) {
    if (!(error instanceof NoAnswer)) throw error;
    return { status: NO_ANSWER, headers: {}, body: error.message };
  }
}
