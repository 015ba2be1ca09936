/**
 * Replacements for three vDSO functions, for x86-64 with the C calling convention. They get the time from the kernel
 * and add an offset for CLOCK_REALTIME and CLOCK_REALTIME_COARSE only. The columns are position, bytes and assembly.
 */
const LISTING = `
00: b8 e4 00 00 00         mov   eax, 228            clock_gettime(edi: clock, rsi: struct timespec *)
05: 0f 05                  syscall
07: 85 c0                  test  eax, eax
09: 75 53                  jne   5e                  return errors to the caller
0b: 85 ff                  test  edi, edi
0d: 74 05                  je    14                  CLOCK_REALTIME
0f: 83 ff 05               cmp   edi, 5
12: 75 4a                  jne   5e                  not CLOCK_REALTIME_COARSE
14: 48 8d 15 c5 00 00 00   lea   rdx, [e0]
1b: 0f b6 0d ce 00 00 00   movzx ecx, byte [f0]
22: 48 8b 0c ca            mov   rcx, [rdx + 8*rcx]  the active offset, read atomically
26: 48 ba                  mov   rdx, ...            the address of the receipt, which codeFor fills in
30: 48 89 0a               mov   [rdx], rcx
33: 48 89 ca               mov   rdx, rcx
36: 48 c1 fa 1e            sar   rdx, 30             its seconds
3a: 81 e1 ff ff ff 3f      and   ecx, 2^30 - 1       its nanoseconds
40: 48 03 4e 08            add   rcx, [rsi + 8]
44: 48 81 f9 00 ca 9a 3b   cmp   rcx, 1000000000
4b: 7c 0a                  jl    57
4d: 48 81 e9 00 ca 9a 3b   sub   rcx, 1000000000
54: 48 ff c2               inc   rdx
57: 48 01 16               add   [rsi], rdx
5a: 48 89 4e 08            mov   [rsi + 8], rcx
5e: c3                     ret

60: 56                     push  rsi                 gettimeofday(rdi: struct timeval *, rsi: struct timezone *)
61: 48 83 ec 10            sub   rsp, 16
65: 49 89 f8               mov   r8, rdi
68: 48 85 ff               test  rdi, rdi
6b: 74 22                  je    8f
6d: 31 ff                  xor   edi, edi
6f: 48 89 e6               mov   rsi, rsp
72: e8 89 ff ff ff         call  00
77: 48 8b 04 24            mov   rax, [rsp]
7b: 49 89 00               mov   [r8], rax
7e: 8b 44 24 08            mov   eax, [rsp + 8]
82: 31 d2                  xor   edx, edx
84: b9 e8 03 00 00         mov   ecx, 1000
89: f7 f1                  div   ecx                 nanoseconds to microseconds
8b: 49 89 40 08            mov   [r8 + 8], rax
8f: 48 83 c4 10            add   rsp, 16
93: 5e                     pop   rsi
94: 31 c0                  xor   eax, eax
96: 48 85 f6               test  rsi, rsi
99: 74 09                  je    a4
9b: 31 ff                  xor   edi, edi
9d: b8 60 00 00 00         mov   eax, 96             get the time zone from the kernel
a2: 0f 05                  syscall
a4: c3                     ret

b0: 49 89 f8               mov   r8, rdi             time(rdi: time_t *)
b3: 48 83 ec 10            sub   rsp, 16
b7: bf 05 00 00 00         mov   edi, 5
bc: 48 89 e6               mov   rsi, rsp
bf: e8 3c ff ff ff         call  00
c4: 48 8b 04 24            mov   rax, [rsp]
c8: 48 83 c4 10            add   rsp, 16
cc: 4d 85 c0               test  r8, r8
cf: 74 03                  je    d4
d1: 49 89 00               mov   [r8], rax
d4: c3                     ret
`;

/** The entry points, by the name of the function that each replaces. */
export const ENTRIES: ReadonlyMap<string, number> = new Map([
  ['__vdso_clock_gettime', 0x00],
  ['__vdso_gettimeofday', 0x60],
  ['__vdso_time', 0xb0],
]);

/**
 * The code is followed by two offset slots and a byte that selects one. A new offset is written to the inactive slot
 * and takes effect when the byte changes.
 */
export const OFFSETS_AT = 0xe0;
export const CHOICE_AT = 0xf0;
export const CODE_BYTES = 0xf1;

/** The two instructions that write the receipt. */
const RECEIPT = { from: 0x26, address: 0x28, to: 0x33 } as const;
const NO_OPERATION = 0x90;

/**
 * The code and its data, with both offsets 0. It can be placed at any multiple of 16. Each reading of the wall clock
 * stores its offset at the address `receipt`, if there is one.
 */
export function codeFor(receipt: number | undefined): Buffer {
  const code = Buffer.alloc(CODE_BYTES);
  for (const [, place = '', bytes = ''] of LISTING.matchAll(/^([0-9a-f]{2}): ((?:[0-9a-f]{2} )+)/gm))
    Buffer.from(bytes.replaceAll(' ', ''), 'hex').copy(code, Number.parseInt(place, 16));
  if (receipt === undefined) code.fill(NO_OPERATION, RECEIPT.from, RECEIPT.to);
  else code.writeBigUInt64LE(BigInt(receipt), RECEIPT.address);
  return code;
}

const NS_PER_SECOND = 1_000_000_000n;
const NANOSECOND_BITS = 30n;

/** Encodes a signed offset for the code: seconds, rounded down, above 30 bits of nanoseconds. */
export function packOffset(offsetMs: number): Buffer {
  const ns = BigInt(Math.round(offsetMs * 1e6));
  const rest = ((ns % NS_PER_SECOND) + NS_PER_SECOND) % NS_PER_SECOND;
  const packed = Buffer.alloc(8);
  packed.writeBigInt64LE((((ns - rest) / NS_PER_SECOND) << NANOSECOND_BITS) | rest);
  return packed;
}

/** The inverse of `packOffset`. */
export function unpackOffset(packed: Buffer): number {
  const value = packed.readBigInt64LE();
  return Number((value >> NANOSECOND_BITS) * NS_PER_SECOND + BigInt.asUintN(Number(NANOSECOND_BITS), value)) / 1e6;
}

export const JUMP_BYTES = 5;

/** Encodes a relative jump. */
export function jump(from: number, to: number): Buffer {
  const bytes = Buffer.from([0xe9, 0, 0, 0, 0]);
  bytes.writeInt32LE(to - from - JUMP_BYTES, 1);
  return bytes;
}
