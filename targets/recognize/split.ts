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
  for (const part of parts) {
    if (await isCluster(part)) clusters.push([...part]);
    else rest.push(part);
  }
  const merged: string[][] = [];
  const clusterFor = async (part: readonly string[]): Promise<string[] | undefined> => {
    for (const cluster of merged) if (await isCluster([...cluster, ...part])) return cluster;
    return undefined;
  };
  for (const cluster of clusters) {
    const larger = await clusterFor(cluster);
    if (larger === undefined) merged.push(cluster);
    else larger.push(...cluster);
  }
  for (const part of rest) {
    const cluster = await clusterFor(part);
    if (cluster === undefined) return undefined;
    cluster.push(...part);
  }
  return merged.length > 1 ? merged : undefined;
}
