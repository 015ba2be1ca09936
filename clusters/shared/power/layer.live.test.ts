import { chmodSync, chownSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa, execaSync } from 'execa';
import { describe, expect, it } from 'vitest';
import type { Trap } from '../../../src/internal.js';
import { bulkTmpdir, scratchFolder } from '../../../tests/support/command.js';
import { longerRuns } from '../../../tests/support/long-runs.js';
import { ROOT } from '../../../tests/support/source-files.js';
import { titled } from '../links/testing/obstacle.js';
import { CHANCES } from './testing/disk-model.js';
import { ENCLOSED, ENV, fuseObstacle, mountLayer, pathWithoutPerl } from './testing/mounted.js';

const COMPARE = join(ROOT, 'dist/clusters/shared/power/testing/compare-program.js');
const SEED = process.env['PROPERTY_SEED'] ?? '1';
const NOBODY = ['setpriv', '--reuid=65534', '--regid=65534', '--clear-groups'];

const scratch = scratchFolder(bulkTmpdir()).folder;
chmodSync(scratch, 0o755);
const NO_PERL = pathWithoutPerl(join(scratch, 'tools'));
const newFolder = (): string => mkdtempSync(join(scratch, 'data-'));
const works = ([command = '', ...args]: readonly string[]): boolean =>
  execaSync(command, args, { env: ENV, reject: false }).exitCode === 0;

/** Gives a private mount namespace a /dev/fuse that all may open, as on a desktop, and becomes an ordinary user. */
const asOrdinaryUser = (): readonly string[] => [
  ...['unshare', '--mount', '--propagation', 'private', 'sh', '-ec'],
  'mount -t tmpfs tmpfs "$0"; mknod -m 666 "$0/fuse" c 10 229; mount --bind "$0/fuse" /dev/fuse; exec "$@"',
  newFolder(),
  ...NOBODY,
  ...['unshare', '--user', '--map-current-user', '--keep-caps', '--mount'],
];

const obstacle = fuseObstacle();
const userObstacle =
  obstacle ??
  (works([...asOrdinaryUser(), process.execPath, '--check', COMPARE])
    ? undefined
    : 'needs root, and a checkout that other users can read');
const pythonObstacle =
  obstacle ?? (['python3', 'perl'].every((tool) => works([tool, '-V'])) ? undefined : 'needs python3 and perl');

async function compare(
  runs: number,
  enclosure: readonly string[] = ENCLOSED,
  folder = newFolder(),
): Promise<readonly string[]> {
  const [command = '', ...args] = [...enclosure, process.execPath, COMPARE];
  const { stdout } = await execa(command, [...args, folder, String(runs), SEED, NO_PERL], { env: ENV });
  expect(readdirSync(folder)).toEqual([]);
  return Object.keys(JSON.parse(stdout) as object).sort();
}

it.skipIf(obstacle)(titled('a real mount agrees with the model', obstacle), async () => {
  expect(await compare(12)).not.toEqual([]);
});

it.skipIf(userObstacle)(titled('so it does for an ordinary user in a shared folder', userObstacle), async () => {
  const folder = newFolder();
  // The user's namespace does not map this group.
  chownSync(folder, 65534, 100);
  chmodSync(folder, 0o2775);
  expect(await compare(3, asOrdinaryUser(), folder)).not.toEqual([]);
});

longerRuns(obstacle, () => {
  it('a real mount does everything that a disk might', async () => {
    expect(await compare(300)).toEqual(CHANCES.toSorted());
  });
});

/** Node.js cannot map files or align buffers, so these programs are in Python. `f` has two durable pages of `o`. */
const PRELUDE = `${readFileSync(join(import.meta.dirname, 'testing/prelude.py'), 'utf8')}
import errno, fcntl, socket, stat
`;

/** A name, a program, what is printed after the cut, and the text that this must give. */
const PROGRAMS: readonly (readonly [string, string, string, string])[] = [
  ['mapped writes of a killed program', `m = mmap.mmap(rw(), 0); m[0] = m[4096] = 110; die()`, 'pages()', 'oo'],
  ['msync', `m = mmap.mmap(rw(), 0); m[0] = 110; m.flush(); m[4096] = 110; die()`, 'pages()', 'no'],
  ['fsync of a mapped file', `f = rw(); m = mmap.mmap(f, 0); m[0] = 110; os.fsync(f); m[0] = 120`, 'pages()', 'no'],
  ['O_DIRECT alone', `os.write(rw(os.O_DIRECT), page(b'n'))`, 'pages()', 'oo'],
  ['O_DIRECT and fsync', `f = rw(os.O_DIRECT); os.write(f, page(b'n')); os.fsync(f)`, 'pages()', 'no'],
  ['O_DSYNC', `os.write(rw(os.O_DSYNC), page(b'n'))`, 'pages()', 'no'],
  ['O_SYNC and O_APPEND', `os.write(rw(os.O_SYNC | os.O_APPEND), page(b'n'))`, 'pages()', 'oon'],
  ['O_DIRECT and O_DSYNC', `os.pwrite(rw(os.O_DIRECT | os.O_DSYNC), page(b'n'), 8192)`, 'pages()', 'oon'],
  ['RWF_DSYNC', `os.pwritev(rw(), [page(b'n')], 0, os.RWF_DSYNC)`, 'pages()', 'no'],
  ['O_DIRECT and RWF_DSYNC', `os.pwritev(rw(os.O_DIRECT), [page(b'n')], 0, os.RWF_DSYNC)`, 'pages()', 'no'],
  ['fsync through another descriptor', `os.write(rw(), b'n'); sync('f')`, 'pages()', 'no'],
  ['sync_file_range', `f = rw(); os.write(f, b'n'); libc.sync_file_range(f, 0, 0, 7)`, 'pages()', 'oo'],
  ['O_TRUNC', `os.write(rw(os.O_TRUNC), b'n')`, 'pages()', 'oo'],
  ['fallocate', `os.posix_fallocate(rw(), 0, 16384)`, 'pages()', 'oo'],
  ['fallocate and fdatasync', `f = rw(); os.posix_fallocate(f, 0, 16384); os.fdatasync(f)`, 'pages()', 'oo00'],
  [
    'a punched hole',
    `assert libc.fallocate(rw(), 3, ctypes.c_long(0), ctypes.c_long(4096)) == 0; assert pages() == '0o'`,
    'pages()',
    'oo',
  ],
  [
    'copy_file_range',
    `g = put('g', b''); os.copy_file_range(rw(), g, 8192); os.fsync(g); os.copy_file_range(rw(), g, 8192)`,
    `pages('g')`,
    'oo',
  ],
  ['a write of 8 MiB', `os.write(rw(), b'n' * 2**23); assert pages() == 'n' * 2048`, 'pages()', 'oo'],
  [
    'a write beyond 4 GiB',
    `f = rw(); os.pwrite(f, b'a', 2**32 + 1); os.fsync(f); os.pwrite(f, b'bb', 2**32 + 1)`,
    'os.pread(rw(), 9, 2**32 + 1)',
    "b'a'",
  ],
  [
    'sockets and pipes',
    `s = socket.socket(socket.AF_UNIX); s.bind('s'); s.listen(); c = socket.socket(socket.AF_UNIX); c.connect('s')
c.send(b'x'); assert s.accept()[0].recv(1) == b'x'
os.mkfifo('p'); p = rw(0, 'p'); os.write(p, b'x'); assert os.read(p, 1) == b'x'
sync('.'); os.remove('s'); os.mkfifo('q')`,
    `[name + stat.filemode(os.stat(name).st_mode)[0] for name in names()]`,
    "['f-', 'pp', 'ss']",
  ],
  [
    'names that are not UTF-8, or very long',
    `os.fsync(put(b'\\xff\\n', b'n')); os.remove(b'\\xff\\n'); put(b'\\xfe' * 255, b'n')`,
    `names(b'.'), pages(b'\\xff\\n')`,
    "[b'f', b'\\xff\\n'] n",
  ],
  [
    'a large folder',
    `for i in range(600): os.close(put(f'old-{i:0100}', b'n'))
sync('.')
for entry in os.scandir(): os.remove(entry.name)
assert names() == []
for i in range(600): os.close(put(f'new-{i}', b'n'))`,
    `len(names()), os.path.exists('new-599'), pages()`,
    '601 False oo',
  ],
  [
    'a removed file that is open',
    `f = rw(); os.remove('f'); os.write(f, b'n'); assert os.pread(f, 2, 0) == b'no' and os.fstat(f).st_nlink == 0`,
    `pages(), os.stat('f').st_nlink`,
    'oo 1',
  ],
  [
    'a removed folder that is in use',
    `os.mkdir('d'); os.fsync(put('d/g', b'n')); os.remove('d/g'); os.chdir('d'); os.rmdir('../d'); die()`,
    `pages('d/g'), os.close(put('d/h', b'')), names('d')`,
    "n None ['g', 'h']",
  ],
  [
    'read-only files and folders',
    `os.mkdir('d'); f = put('d/g', b'o'); os.fsync(f); os.write(f, b'n'); os.chmod('d/g', 0o400); os.chmod('d', 0o500)`,
    `open('d/g').read(), os.chmod('d', 0o700)`,
    'o None',
  ],
  [
    'a listing of a folder whose parent has changed',
    `os.mkdir('../d'); d = os.open('../d', os.O_RDONLY); put('../g', b''); os.listdir(d)`,
    `os.path.exists('../d')`,
    'False',
  ],
  ['locks', `fcntl.flock(rw(), fcntl.LOCK_EX); die()`, 'fcntl.flock(rw(), fcntl.LOCK_EX | fcntl.LOCK_NB)', 'None'],
];

describe.skipIf(pythonObstacle)(titled('the layer', pythonObstacle), () => {
  async function mounted(folder = newFolder(), path = NO_PERL, enclosure: readonly string[] = ENCLOSED) {
    const layer = await mountLayer(folder, enclosure, path);
    const enter = ['--target', String(layer.child.pid), '--user', '--mount', '--preserve-credentials'];
    const python = (program: string, cwd = folder) =>
      execa('nsenter', [...enter, 'python3', '-ISc', PRELUDE + program, cwd], { env: ENV, reject: false });
    return { ...layer, folder, python };
  }

  it('takes back exactly what each way of writing leaves unsynced', async () => {
    await using layer = await mounted();
    for (const [i, [name, program, question, answer]] of PROGRAMS.entries()) {
      const setup = `os.mkdir('${i}'); os.chdir('${i}'); os.fsync(put('f', b'o' * 8192)); pages()`;
      expect.soft((await layer.python(`${setup}\n${program}`)).stderr, name).toBe('');
      await layer.cache.cut({});
      const { stdout, stderr } = await layer.python(`print(${question})`, join(layer.folder, String(i)));
      expect.soft(stdout + stderr, name).toBe(answer);
      await layer.cache.flush();
    }
    expect(layer.losses).toEqual([]);
  });

  it('treats the files that it finds as durable, and leaves only the files of the program', async () => {
    const folder = newFolder();
    writeFileSync(join(folder, 'f'), 'o');
    execaSync('ln', ['f', 'g'], { cwd: folder });
    {
      await using layer = await mounted(folder);
      await layer.python(`f = rw(); pages('g'); os.remove('f'); sync('.'); os.write(f, b'n')`);
      await layer.cache.cut({});
      expect((await layer.python(`print(names(), pages('g')); put('h', b''); os.remove('g')`)).stdout).toBe("['g'] o");
    }
    expect(readdirSync(folder)).toEqual(['h']);
  });

  it('counts syncfs as a sync, every time', async () => {
    await using layer = await mounted(newFolder(), ENV.PATH);
    for (const name of ['f', 'g', 'h']) {
      await layer.python(`libc.syncfs(put('${name}', b'n')); die()`);
      await layer.cache.cut({});
      expect((await layer.python(`print(pages('${name}'))`)).stdout).toBe('n');
    }
  });

  it('holds back the sync after a write until the program is killed, whatever other signals it gets', async () => {
    await using layer = await mounted();
    await layer.python(`os.fsync(put('f', b'o'))`);
    const frozen = layer.cache.freezeAfter(['write'], 50_000);
    // The answer to this shows that the request before it has arrived.
    await layer.cache.flush();
    // The program kills itself from another thread, so that the 2 s of the freeze do not depend on this process.
    const { signal, stdout } = await layer.python(`import threading
signal.signal(signal.SIGALRM, lambda *_: None); f = rw(); timer = threading.Timer(0.02, die)
os.write(f, b'n'); timer.start(); signal.setitimer(signal.ITIMER_REAL, 0.002, 0.002)
print('fsync returned', libc.fsync(f), flush=True)`);
    expect([signal, stdout]).toEqual(['SIGKILL', '']);
    expect(await frozen).toEqual({ step: 'write', path: 'f' });
    expect(await layer.cache.cut({})).toMatchObject({ files: [{ path: 'f', writes: 1, bytes: 1 }], hasData: true });
  });

  it('lets some syncs of changed files pass, and holds back the next one until the program is killed', async () => {
    await using layer = await mounted();
    const frozen = layer.cache.freezeBeforeSync(1, 50_000);
    await layer.cache.flush();
    const program = layer.python(`import threading
f = put('f', b'o'); os.fsync(f); os.fsync(f); os.write(f, b'n'); os.write(f, b'n')
threading.Thread(target=lambda: (sys.stdin.read(), die())).start()
print('fsync returned', libc.fsync(f), flush=True)`);
    expect(await frozen).toBe(true);
    program.stdin.end();
    expect(await program).toMatchObject({ signal: 'SIGKILL', stdout: '' });
    expect(await layer.cache.cut({})).toMatchObject({ heldSync: 'f', files: [{ path: 'f', writes: 2, size: 1 }] });
  });

  /** Runs a program, and fails its first change of a file. */
  async function failing(layer: Awaited<ReturnType<typeof mounted>>, program: string, trap: Partial<Trap> = {}) {
    await layer.cache.setTrap({ except: [], hasSyncs: false, takesEmpty: true, fails: true, ...trap });
    const running = layer.python(program);
    await expect.poll(() => layer.cache.checkTrap(), { timeout: 30_000 }).toHaveProperty('held.step');
    await layer.cache.failHeld();
    const { stdout, stderr } = await running;
    return stdout + stderr;
  }

  it.each([
    ['an overwrite', '', 0, 'Input/output error oo'],
    ['a long append', '', 2, 'No space left on device oon'],
    [
      'a write into reserved space',
      'libc.fallocate(f, 1, ctypes.c_long(0), ctypes.c_long(2**16))',
      2,
      'Input/output error oo',
    ],
  ])('fails %s as a disk would, and shows none of the refused bytes', async (_, prepare, page, expected) => {
    await using layer = await mounted();
    await layer.python(`f = put('f', b'o' * 8192); os.fsync(f); ${prepare}`);
    const program = `f = rw(); os.lseek(f, ${page} * 4096, 0); rest = b'n' * 8192
try:
  while rest: rest = rest[os.write(f, rest):]
except OSError as error: print(error.strerror, pages())`;
    expect(await failing(layer, program)).toBe(expected);
  });

  it.each([
    ['in its cache', 'pages()'],
    ['not in its cache', ''],
  ])('tears a record at a page that the kernel has %s, and tells Node.js', async (_, prepare) => {
    await using layer = await mounted();
    await layer.python(`os.fsync(put('f', b'o' * 4000)); ${prepare}`);
    const script = `const f = fs.openSync("f", "a");
      for (const letter of "abc")
        try { fs.appendFileSync(f, letter.repeat(60)); } catch (error) { console.log(letter, error.code); }
      console.log(fs.readFileSync("f", "utf8").slice(4000));`;
    const only = [{ side: 'before', step: 'write', path: 'f', addsPage: true }] as const;
    const output = await failing(layer, `os.execv('${process.execPath}', ['node', '-e', '''${script}'''])`, { only });
    expect(output).toBe(`b ENOSPC\n${'a'.repeat(60)}${'b'.repeat(36)}${'c'.repeat(60)}`);
  });

  it('has room for preallocated pages on a full disk', async () => {
    const folder = newFolder();
    const onSmallDisk = [...ENCLOSED, 'sh', '-ec', 'mount -t tmpfs -o size=1m tmpfs "$0"; exec "$@"', folder];
    await using layer = await mounted(folder, ENV.PATH, onSmallDisk);
    const { stdout, stderr } = await layer.python(`f = put('f', b''); os.posix_fallocate(f, 0, 8192); g = put('g', b'')
try:
  while True: os.write(g, b'n' * 4096)
except OSError as error: print(error.strerror, os.write(f, b'n' * 8192))`);
    expect(stdout + stderr).toBe('No space left on device 8192');
  });

  it('refuses a cut while a file is open for writing, and changes nothing', async () => {
    await using layer = await mounted();
    const writer = layer.python(`put('f', b'n'); print(flush=True); sys.stdin.read()`);
    await new Promise((resolve) => writer.stdout.once('data', resolve));
    await expect(layer.cache.cut({})).rejects.toMatchObject({ code: 'still-open' });
    writer.stdin.end();
    await writer;
    expect([(await layer.python('print(pages())')).stdout, layer.losses]).toEqual(['n', []]);
    expect(await layer.cache.cut({})).toMatchObject({ names: [{ step: 'create', path: 'f' }] });
  });
});
