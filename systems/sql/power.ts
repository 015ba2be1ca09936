import { andList, isRecord } from '../../src/internal.js';

/** A setting with which a power failure can do harm. */
export interface Risk {
  /** Such as `fsync=off`. */
  readonly setting: string;
  /** Completes a sentence about the database. */
  readonly harm: string;
  /** The setting that removes the risk. */
  readonly cure: string;
}

/** The reason for `survivesPower`. It names every setting that must change at any server, and the harm of the first. */
export function whyUnsafe(
  servers: readonly { readonly label: string; readonly product: string; readonly risks: readonly Risk[] }[],
): string | undefined {
  const unsafe = servers.filter(({ risks }) => risks.length > 0);
  const risks = unsafe.flatMap((server) => server.risks);
  const all = (key: keyof Risk): string => andList([...new Set(risks.map((risk) => risk[key]))]);
  const where = unsafe.length < servers.length ? ` at ${andList(unsafe.map(({ label }) => label))}` : '';
  return risks[0] && `with ${all('setting')}${where}, ${unsafe[0]?.product} ${risks[0].harm}; set ${all('cure')}`;
}

/** The reason for `survivesPower` if the parsed `-o` options let some commits skip their wait. */
export function whyAsynchronous(options: unknown): string | undefined {
  if (!isRecord(options) || options['asyncCommits'] !== true) return undefined;
  return 'with -o asyncCommits=true, half of the commits do not wait for the disk; remove that option';
}
