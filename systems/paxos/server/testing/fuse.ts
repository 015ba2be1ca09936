import type { FileSystem } from '../../../../src/internal.js';

const COUNTED = new Set(['makeFolder', 'open', 'rename', 'remove', 'syncFolder', 'write', 'truncate', 'sync', 'close']);

/** Counts down the blocking calls that modify the file system. */
export class Fuse {
  #left: number;

  constructor(calls: number) {
    this.#left = calls;
  }

  /** Wraps a file system so that every counted call throws once the fuse has blown, which simulates a crash. */
  on(files: FileSystem): FileSystem {
    return this.#wrapped(files);
  }

  get blown(): boolean {
    return this.#left < 0;
  }

  /** Disarms the fuse. */
  remove(): void {
    this.#left = Infinity;
  }

  #wrapped<T extends object>(target: T): T {
    return new Proxy(target, {
      get: (_, name) => {
        const member: unknown = Reflect.get(target, name, target);
        if (typeof member !== 'function') return member;
        return (...args: readonly unknown[]): unknown => {
          if (COUNTED.has(String(name)) && this.#left-- <= 0) throw new Error(`the program ends at ${String(name)}`);
          const result: unknown = member.apply(target, args);
          return name === 'open' ? this.#wrapped(result as object) : result;
        };
      },
    });
  }
}
