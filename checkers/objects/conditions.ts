/** Finds the conditional writes that took effect although their condition did not hold. */
import { objectPartOf, writtenValue, type Operation } from '../../src/internal.js';
import { conditionOf, nodeOf, type Breach } from './breach.js';
import { althoughOf, type ObjectCalls } from './reads.js';
import { sightingOf, type Version, type Versions } from './versions.js';

/** A conditional write that was acknowledged, or whose value was read. */
type Winner = Version & { readonly operation: Operation };

function isWinner(version: Version): version is Winner {
  return version.operation?.invoke.f === 'cas' && version.effective < Infinity;
}

/** A plain write that overlaps a winner proves nothing, because S3 may let either of the two take precedence. */
export function wrongWinners({ versions }: ObjectCalls): readonly Breach[] {
  const winners = versions.all.filter(isWinner);
  return winners.flatMap((winner) => {
    const isCreate = conditionOf(winner.operation) === null;
    if (isCreate) return secondWinner(winner, winners) ?? [];
    return outdatedMatch(winner, versions) ?? secondWinner(winner, winners) ?? [];
  });
}

/** Each version is written once, so at most one write can replace it. */
function secondWinner(winner: Winner, winners: readonly Winner[]): Breach | undefined {
  const from = conditionOf(winner.operation);
  const first = winners.find((other) => conditionOf(other.operation) === from && other.effective < winner.effective);
  if (first === undefined) return undefined;
  const { key } = winner.operation.invoke;
  const both = [first, winner].map(({ operation }) => `${valueOf(operation)} at ${nodeOf(operation)}`).join(' and ');
  const brief =
    from === null
      ? `Two writes with If-None-Match both created ${key}: ${both}.`
      : `Two writes with If-Match both replaced ${from} in ${key}: ${both}.`;
  return breachOf(winner, 'two-winners', [first.operation], brief);
}

function outdatedMatch(winner: Winner, versions: Versions): Breach | undefined {
  const { operation, effective } = winner;
  const outdated = versions.outdating(sightingOf(operation, conditionOf(operation), effective));
  if (outdated === undefined) return undefined;
  const { version, proof } = outdated;
  return breachOf(
    winner,
    'stale-cas',
    [version.operation, proof.operation],
    `${matched(winner)}, ${althoughOf(proof)}.`,
  );
}

const valueOf = ({ invoke }: Operation): number => Number(writtenValue(invoke));

function matched({ operation }: Winner): string {
  return `${nodeOf(operation)} accepted If-Match for ${conditionOf(operation)} in ${operation.invoke.key}`;
}

function breachOf(
  { operation, effective }: Winner,
  kind: string,
  witnesses: Breach['witnesses'],
  brief: string,
): Breach {
  const promise = objectPartOf(operation.invoke.key) ?? 'if-match';
  return { promise, kind, wrong: operation, provenAt: effective, witnesses, brief };
}
