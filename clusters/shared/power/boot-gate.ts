/**
 * Gives a container its boot ID before its program runs. Each start mounts a new /proc, and runtimes refuse to mount
 * anything in there. But their last step is to enter the working directory. So that is a link in a small FUSE file
 * system, which sets the ID of whoever follows the link, and only then leads on to the real directory.
 */
import { randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { constants } from 'node:os';
import { tryOr } from '../fallback.js';
import { setBootId } from './boot-id.js';
import { readDevice } from './device.js';
import { PAGE } from './dirty-file.js';
import { NOTHING, pack, Request } from './fuse-calls.js';

const { ENOENT, ENOSYS } = constants.errno;
const { S_IFDIR, S_IFLNK } = fs.constants;
const ROOT = 1;
const HEADER = 16;
const MOUNT_POINT_FIELD = 4;

/** Where a container has the gate: in the volume of a node of the Docker cluster, or else in one of its own. */
export const GATE_AT = { inNodeVolume: '/faultline/boot', alone: '/.faultline-boot' } as const;

/** The working directory that leads to `folder`, in a container that has the gate at `gate`. */
export function throughGate(gate: string, folder: string): string {
  return `${gate}/${encodeURIComponent(folder)}`;
}

/** Answers the kernel's requests for a mounted gate. An error is thrown uncaught. */
export class BootGate {
  readonly #device: number;
  /** Where each link leads, by the number that the kernel knows it by. */
  readonly #folders = ['', ''];
  #bootId = randomUUID();

  constructor(device: number) {
    this.#device = device;
  }

  serve(onUnmounted: () => void): void {
    const buffer = Buffer.alloc(4 * PAGE);
    const onRequest = (length: number): void => void this.#answer(new Request(buffer, length).copy());
    readDevice(this.#device, { buffer, onRequest, onUnmounted });
  }

  /** The containers that start from now on get a new ID. */
  reboot(): void {
    this.#bootId = randomUUID();
  }

  async #answer(request: Request): Promise<void> {
    const answer = await this.#answerTo(request);
    if (answer === undefined) return;
    const [error, body] = typeof answer === 'number' ? [answer, NOTHING] : [0, answer];
    fs.writevSync(this.#device, [pack(HEADER + body.length, -error, request.unique), body]);
  }

  /** A body or an errno. Undefined if the kernel expects no answer. */
  async #answerTo(request: Request): Promise<Buffer | number | undefined> {
    switch (request.name) {
      case 'init':
        return Buffer.concat([pack(7, 31, 0, 0, 0, PAGE)], 64);
      case 'lookup':
        return this.#lookUp(request.texts(0)[0] ?? '');
      case 'getattr':
        return pack(0n, 0n, ...attributesOf(request.entryId));
      case 'readlink':
        return this.#follow(request);
      // Programs that walk through all files or file systems must not fail here.
      case 'readdir':
        return NOTHING;
      case 'statfs':
        return Buffer.alloc(80);
      case 'forget':
      case 'batchForget':
      case 'interrupt':
        return undefined;
      default:
        return ENOSYS;
    }
  }

  #lookUp(name: string): Buffer | number {
    const folder = tryOr(() => decodeURIComponent(name), '');
    if (!folder.startsWith('/')) return ENOENT;
    if (!this.#folders.includes(folder)) this.#folders.push(folder);
    const id = this.#folders.indexOf(folder);
    return pack(BigInt(id), 0n, 0n, 0n, 0n, ...attributesOf(id));
  }

  async #follow({ entryId, thread }: Request): Promise<Buffer> {
    const folder = this.#folders[entryId] ?? '/';
    // The engine would have created a working directory that the image lacks.
    if (isInContainer(thread)) await setBootId(thread, this.#bootId, folder);
    return Buffer.from(folder);
  }
}

function attributesOf(id: number): readonly (number | bigint)[] {
  const mode = id === ROOT ? S_IFDIR | 0o555 : S_IFLNK | 0o777;
  return [BigInt(id), 0n, 0n, 0n, 0n, 0n, 0, 0, 0, mode, 1, 0, 0, 0, PAGE, 0];
}

/** The engine's host must keep its own ID. It sees the gate elsewhere, as does a runtime that still has its root. */
function isInContainer(thread: number): boolean {
  const places: readonly unknown[] = Object.values(GATE_AT);
  const mounts = fs.readFileSync(`/proc/${thread}/mountinfo`, 'utf8').split('\n');
  return mounts.some((line) => places.includes(line.split(' ')[MOUNT_POINT_FIELD]));
}
