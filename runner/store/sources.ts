import { z } from 'zod';

/** The user's files and variables that a run depends on. It contains no password, and no digest of one. */
export const sourcesSchema = z.object({
  /** The working directory of the run. The paths of the files start there. */
  folder: z.string(),
  files: z.array(
    z.object({
      path: z.string(),
      kind: z.enum(['compose', 'env', 'secret', 'other']),
      /** Set for a part of a build context. */
      isSource: z.literal(true).exactOptional(),
      /** The start of the SHA-256 of the text, after its passwords were replaced. */
      digest: z.string(),
      /** The start and end of each further secret in that text, if the run has shown it to be one. */
      secrets: z.array(z.tuple([z.int(), z.int()]).readonly()).exactOptional(),
    }),
  ),
  /** The names of the variables that are in use. */
  used: z.array(z.string()),
  /** The values of those that came from the environment, with a stand-in for each password. */
  variables: z.record(z.string(), z.string()),
  /** The versions of the packages that the clients and plug-ins import. */
  packages: z.record(z.string(), z.string()),
  /** What else the run needs, and why it is not among the files. */
  lacking: z.array(z.string()),
});

export type StoredSources = z.infer<typeof sourcesSchema>;
