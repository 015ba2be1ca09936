/**
 * Sorts servers into clusters by their own view. `parts` are known to belong together, and `isCluster` asks whether
 * some of them are one working cluster. Returns undefined unless there are several, and each server is in one: a
 * server that works neither alone nor with others is broken, and must not be left out of the test.
 */
export async function splitIntoClusters(
  parts: readonly (readonly string[])[],
  isCluster: (services: readonly string[]) => Promise<boolean>,
): Promise<string[][] | undefined> {
  const clusters: string[][] = [];
  const rest: (readonly string[])[] = [];
  // A replica is no cluster without its primary, whereas one member of etcd passes for one.
  for (const part of parts) ((await isCluster(part)) ? clusters : rest).push([...part]);
  const joins = async (part: readonly string[], among: readonly string[][]): Promise<boolean> => {
    for (const cluster of among) if (await isCluster([...cluster, ...part])) return cluster.push(...part) > 0;
    return false;
  };
  const merged: string[][] = [];
  for (const cluster of clusters) if (!(await joins(cluster, merged))) merged.push(cluster);
  for (const part of rest) if (!(await joins(part, merged))) return undefined;
  return merged.length > 1 ? merged : undefined;
}
