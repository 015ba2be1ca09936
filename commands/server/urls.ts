/** The page of a run: `/runs/<suite>/<run>`. */
export function runUrl(dir: string): string {
  return `/runs/${pathOf(dir)}`;
}

/** A stored file, by its path in the results folder. */
export function fileUrl(path: string): string {
  return `/files/${pathOf(path)}`;
}

/** A run as a zip. */
export function archiveUrl(dir: string): string {
  return `/zip/${pathOf(dir)}.zip`;
}

/** The server-sent events of a run in progress. */
export function eventsUrl(dir: string): string {
  return `/events/${pathOf(dir)}`;
}

/** The list of a run's files. */
export function runFilesUrl(dir: string): string {
  return `${runUrl(dir)}/files`;
}

/** The comparison of two runs; for one run, the choice of the other. */
export function compareUrl(...dirs: readonly string[]): string {
  return `/compare?${new URLSearchParams(dirs.map((dir): [string, string] => ['run', dir])).toString()}`;
}

/** The latest night of a suite. */
export function nightUrl(suite: string): string {
  return `/night?${new URLSearchParams({ suite }).toString()}`;
}

/** The trends of a suite, or of one series of its runs. */
export function trendsUrl(suite: string, series?: string): string {
  return `/trends?${new URLSearchParams({ suite, ...(series === undefined ? {} : { series }) }).toString()}`;
}

/** A path with slashes as a part of a URL. */
export function pathOf(path: string): string {
  return path.split('/').map(encodeURIComponent).join('/');
}
