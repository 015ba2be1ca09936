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

/** What goes on in a run, as server-sent events. */
export function eventsUrl(dir: string): string {
  return `/events/${pathOf(dir)}`;
}

/** Two runs side by side. */
export function compareUrl(first: string, second: string): string {
  return `/compare?${new URLSearchParams([
    ['run', first],
    ['run', second],
  ]).toString()}`;
}

/** The trends of a suite, or of one series of its runs. */
export function trendsUrl(suite: string, series?: string): string {
  return `/trends?${new URLSearchParams({ suite, ...(series === undefined ? {} : { series }) }).toString()}`;
}

function pathOf(path: string): string {
  return path.split('/').map(encodeURIComponent).join('/');
}
