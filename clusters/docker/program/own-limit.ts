import { freemem, totalmem } from 'node:os';
import { NS_PER_S, type Clock } from '../../../src/internal.js';

/** The engine reports a kill within this time. */
const REPORT_NS = 3 * NS_PER_S;

/**
 * The memory limit that a user has given a container. The engine says that the kernel has killed a program for lack of
 * memory, but not whose memory that was. faultline's helpers have containers of their own, and a limit grows with any
 * tmpfs that faultline adds. That leaves the commands that it runs in the container, and the rest of the machine.
 */
export class OwnLimit {
  #commands = 0;
  #aloneSince = -Infinity;

  /** A limit of 0 means none. */
  constructor(
    private readonly bytes: number,
    private readonly engineBytes: number,
    private readonly clock: Pick<Clock, 'now'>,
    private readonly machine = { freemem, totalmem },
  ) {}

  /** Runs a command whose memory counts toward the limit. */
  async sharedWith<T>(command: () => Promise<T>): Promise<T> {
    this.#commands++;
    try {
      return await command();
    } finally {
      this.#commands--;
      this.#aloneSince = this.clock.now();
    }
  }

  /** Whether a kill that has just happened shows that the program alone has used up this limit. */
  explainsKill(): boolean {
    const { bytes, engineBytes, clock, machine } = this;
    const wasAlone = this.#commands === 0 && clock.now() - this.#aloneSince > REPORT_NS;
    // A program that had reached its limit leaves that much free. Only a local engine's machine can be asked.
    const wasMachineFull = machine.totalmem() === engineBytes && machine.freemem() < bytes;
    return bytes > 0 && bytes < engineBytes && wasAlone && !wasMachineFull;
  }
}
