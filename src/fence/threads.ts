/** How the worker threads of a client ask the main thread about their connections. */
import { BroadcastChannel, getEnvironmentData, setEnvironmentData } from 'node:worker_threads';
import { newChannel, type Argv } from './kernel-fence.js';
import type { Connection } from './places.js';
import type { Choose } from './socket-gate.js';

/** What every such thread knows. */
export interface ThreadSettings {
  readonly channel: string;
  /** The words before a program. Undefined if this machine has no fence for programs. */
  readonly supervisor: Argv | undefined;
}

/** The first number of `answer` becomes 1 when it is ready. Each further one says whether that candidate is allowed. */
interface Question {
  readonly candidates: readonly Connection[];
  readonly answer: Int32Array;
}

interface Judge {
  readonly choose: Choose;
  readonly hear: (text: string) => void;
}

const SETTINGS = 'faultline:fence';
const ANSWER_MS = 30_000;

/** Call it in the main thread. The threads that get the result ask this judge. */
export function answerThreads(fence: Judge, supervisor: Argv | undefined): ThreadSettings {
  const settings: ThreadSettings = { channel: newChannel(), supervisor };
  const channel = new BroadcastChannel(settings.channel).unref();
  channel.onmessage = ({ data }) => {
    if (typeof data === 'string') return fence.hear(data);
    const { candidates, answer } = data as Question;
    const chosen = chosenBy(fence, candidates);
    answer.set([1, ...candidates.map((one) => Number(chosen.includes(one)))]);
    Atomics.notify(answer, 0);
  };
  return settings;
}

export function giveToNextThread(settings: ThreadSettings): void {
  setEnvironmentData(SETTINGS, settings);
}

/** The other end, in a worker thread. */
export class MainThread {
  readonly settings = getEnvironmentData(SETTINGS) as ThreadSettings;
  readonly #channel = new BroadcastChannel(this.settings.channel).unref();

  /** Blocks until the answer is there. Without one, nothing is allowed. */
  choose(candidates: readonly Connection[]): readonly Connection[] {
    const answer = new Int32Array(new SharedArrayBuffer((candidates.length + 1) * Int32Array.BYTES_PER_ELEMENT));
    this.#channel.postMessage({ candidates, answer } satisfies Question);
    Atomics.wait(answer, 0, 0, ANSWER_MS);
    return candidates.filter((_, index) => answer[index + 1] === 1);
  }

  hear(text: string): void {
    this.#channel.postMessage(text);
  }
}

/** The fence has reported any breach by the time that it throws. */
function chosenBy(fence: Judge, candidates: readonly Connection[]): readonly Connection[] {
  try {
    return fence.choose(candidates);
  } catch {
    return [];
  }
}
