/**
 * Exit codes of the server program: `data` for a damaged folder or a missing identity, `io` for a failed fsync or a
 * disk that is full at the start, and `config` for a folder that is in use.
 */
export const SERVER_EXIT = { usage: 64, data: 65, io: 74, config: 78, defect: 70 } as const;

/** A fatal server error, with a one-line message and an exit code. */
export class ServerError extends Error {
  readonly exitCode: number;

  constructor(exitCode: number, message: string) {
    super(message);
    this.name = 'ServerError';
    this.exitCode = exitCode;
  }
}

/**
 * Returns the fatal error for a failed disk operation. Writes can wait for space and retry, but an fsync cannot: after
 * it fails for any reason, the next one succeeds without writing anything ("fsyncgate", 2018). The next startup
 * rewrites or truncates the data.
 */
export function diskFailure(error: Error): ServerError {
  const why = isFull(error)
    ? `the disk is full, and written data could not be synced: ${error.message}. Free some space before restarting`
    : `the disk failed: ${error.message}. Its contents are unknown`;
  return new ServerError(SERVER_EXIT.io, `${why}; this node is exiting.`);
}

/** Returns the message and exit code for a fatal error. */
export function lastWords(error: unknown): { readonly text: string; readonly exitCode: number } {
  if (error instanceof ServerError) return { text: error.message, exitCode: error.exitCode };
  if (isFull(error))
    return {
      text:
        `the disk is full: ${(error as Error).message}. A running node can wait for space, but ` +
        'startup requires a write. Free some space and start the node again.',
      exitCode: SERVER_EXIT.io,
    };
  return {
    text: error instanceof Error ? (error.stack ?? error.message) : String(error),
    exitCode: SERVER_EXIT.defect,
  };
}

/** The retry interval for writes to a full disk, in milliseconds. */
const RETRY_MS = 100;

/** Whether an error means that the disk is full or the quota is exceeded. */
export function isFull(error: unknown): boolean {
  const { code } = error as NodeJS.ErrnoException;
  return code === 'ENOSPC' || code === 'EDQUOT';
}

/** Callbacks for an operation that waits for disk space. */
export interface Waiter {
  /** Called once when the disk is found to be full. */
  readonly onFull: () => void;
  /** Whether to stop waiting. */
  readonly over: () => boolean;
  readonly sleep: (ms: number) => Promise<void>;
}

/**
 * Runs `work`, retrying while the disk is full. Rethrows other errors, and the disk-full error once `over` returns
 * true. Pass `failed` if a first attempt has already thrown.
 */
export async function whenThereIsSpace<T>(
  work: () => Promise<T> | T,
  { onFull, over, sleep }: Waiter,
  failed?: unknown,
): Promise<T> {
  let error = failed;
  for (let warned = false; ;) {
    try {
      if (error === undefined) return await work();
    } catch (thrown) {
      error = thrown;
    }
    if (!isFull(error) || over()) throw error;
    if (!warned) onFull();
    warned = true;
    await sleep(RETRY_MS);
    error = undefined;
  }
}
