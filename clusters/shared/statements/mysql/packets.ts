import { Frames } from '../frames.js';

/** A payload of this length goes on in the next packet. */
export const FULL_PACKET = 0xff_ff_ff;
/** Values that come after this much of a payload are not decoded. */
const KEPT_BYTES = 128 * 1024;

/** A payload, which may have taken several packets. */
export interface Packet {
  /** Its first bytes. Copy what you keep of them. */
  readonly head: Buffer;
  /** The sequence number of its first packet, which is 0 for a command. */
  readonly sequence: number;
  readonly isLarge: boolean;
}

/** Finds the payloads in one direction of a connection. */
export function packets(receive: (packet: Packet) => void): Frames {
  let large: Packet | undefined;
  return new Frames({
    headerBytes: 4,
    bodyBytes: (header) => header.readUIntLE(0, 3),
    keptBytes: () => (large === undefined ? KEPT_BYTES : 0),
    message(header, head, bodyBytes) {
      const sequence = header.readUInt8(3);
      if (bodyBytes === FULL_PACKET) {
        large ??= { head: Buffer.from(head), sequence, isLarge: true };
        return;
      }
      const packet = large ?? { head, sequence, isLarge: false };
      large = undefined;
      receive(packet);
    },
  });
}
