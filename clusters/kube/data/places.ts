/** Decides which folders and files of a container hold its data. */
import { posix } from 'node:path';
import type { Candidate } from '../../shared/choose/candidate.js';
import { settingOf } from '../../shared/choose/settings.js';
import { configuredFolder } from '../../shared/choose/tmpfs.js';
import type { Question, Sight } from './look.js';

/** The settings that move a write-ahead log out of the data folder without leaving a link there. */
const LOG_SETTINGS = ['--wal-dir', 'ETCD_WAL_DIR', 'wal-dir', 'innodb_log_group_home_dir', 'dataLogDir'];
const VARIABLE = /^[A-Z][A-Z\d_]*$/;
/** A path with a part such as `tmp` or `pg_log`. */
const SCRATCH = /(?<![a-z])(te?mp|run|cache|logs?|shm|sockets?|secrets?|certs?|conf(ig)?)(?![a-z])/;
/** Many stores number the files of their write-ahead log, as in `000003.log`. */
const LOG_OF_WRITES = /(?<![a-z])(wal|journal|commitlog|redo|ib_logfile|aof)(?![a-z])|\/\d+\.log$/i;
const NO_DATA = /^\/(proc|sys)\/|[./](log|out|err|pid|lock)$|\/hsperfdata_/;

export function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(posix.join(folder, '/'));
}

/** The data folder and that of the write-ahead log, if the settings name at least the first. */
export function namedFolders(program: Candidate): readonly string[] {
  const folder = configuredFolder(program);
  if (folder === undefined) return [];
  const logs = LOG_SETTINGS.map((setting) => settingOf(program, setting, 'any level').replace(/["']/g, ''));
  return [folder, ...logs.filter(Boolean).map((path) => posix.resolve(folder, path))];
}

/** Where to look for a program's data. */
export function questionAbout(program: Candidate): Question {
  const named = namedFolders(program);
  if (named.length > 0) return { folders: named, variables: [] };
  const { database, tier } = program;
  return {
    folders: tier?.dataFolders ?? database?.dataFolders ?? [],
    variables: database?.dataVariables?.filter((setting) => VARIABLE.test(setting)) ?? [],
  };
}

/** Every path that must outlast a stop. It is empty if nothing shows where the data is. */
export function placesOfData(sight: Sight): readonly string[] {
  const { folders, links, mounts } = sight;
  const isPartOfData = (path: string): boolean =>
    folders.some((folder) => isWithin(path, folder) && !isScratch(posix.relative(folder, path)));
  const linked = [...links].filter(([link]) => isPartOfData(link)).map(([, target]) => target);
  return [...folders, ...linked, ...mounts.filter(isPartOfData), ...openData(sight)];
}

/** A file in a place such as /tmp counts too, unless the program evidently works in its data folder. */
function openData({ folders, openFiles }: Sight): readonly string[] {
  const files = openFiles.filter(mayBeData);
  const usesFolder = files.some((file) => folders.some((folder) => isWithin(file, folder)));
  return usesFolder ? files.filter((file) => !isScratch(file)) : files;
}

/** The open files which show that a program is not as stateless as it seems. */
export function signsOfState({ openFiles }: Sight): readonly string[] {
  return openFiles.filter((file) => mayBeData(file) && !isScratch(file));
}

/** Redis writes to its data folder even if a restart would lose everything since its last snapshot. */
export function keepsDataInMemory({ database, watches }: Candidate, { openFiles }: Sight): boolean {
  return database?.name === 'redis' && watches === undefined && !openFiles.some((file) => file.endsWith('.aof'));
}

function mayBeData(file: string): boolean {
  return !NO_DATA.test(file) || LOG_OF_WRITES.test(file);
}

function isScratch(path: string): boolean {
  return SCRATCH.test(path) && !LOG_OF_WRITES.test(path);
}
