/** Where CI services name the commit that they build. */
const VARIABLES = [
  'GITHUB_SHA',
  'CI_COMMIT_SHA',
  'BUILDKITE_COMMIT',
  'CIRCLE_SHA1',
  'GIT_COMMIT',
  'BUILD_SOURCEVERSION',
  'BITBUCKET_COMMIT',
  'DRONE_COMMIT_SHA',
  'SEMAPHORE_GIT_SHA',
  'TRAVIS_COMMIT',
] as const;

/** What is being tested, as the CI service names it; undefined outside of one. */
export function revisionIn(environment: Readonly<Record<string, string | undefined>>): string | undefined {
  return VARIABLES.map((name) => environment[name]).find((value) => value !== undefined && value !== '');
}
