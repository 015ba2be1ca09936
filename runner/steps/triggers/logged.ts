import { z } from 'zod';
import { MOST } from '../stage.js';
import { defineTrigger } from './trigger.js';

/** A node logs a line that matches. A fault that starts then takes that node first. */
export const logged = defineTrigger({
  fields: {
    /** A regular expression. */
    line: z.string().refine(isPattern, 'must be a regular expression'),
    /** Set if only the log of the fault's first target counts. */
    byTarget: z.literal(true).exactOptional(),
  },
  words: ({ line, byTarget }) => `${byTarget === true ? 'its target' : 'a node'} logs /${line}/`,
  usualWait: 1,
  needs: { words: 'follow a log', isMet: ({ cluster }) => cluster.nodes.some((node) => node.followLog !== undefined) },
  isFleeting: true,
  async wait({ line, byTarget, most = MOST }, { run, timer, targets }) {
    const pattern = new RegExp(line);
    const found = new AbortController();
    using logs = new DisposableStack();
    for (const node of run.cluster.nodes) {
      if (byTarget === true && node.name !== targets[0]) continue;
      logs.use(node.followLog?.((text) => void (pattern.test(text) && found.abort(node.name))));
    }
    await run.clock.sleep(most * timer.unitMs, AbortSignal.any([found.signal, timer.signal])).catch(() => undefined);
    if (!found.signal.aborted) return { event: undefined };
    const node = String(found.signal.reason);
    // The line may have a secret, and the stored log shows it anyway.
    return { event: { node }, first: node };
  },
});

function isPattern(source: string): boolean {
  try {
    RegExp(source);
    return true;
  } catch {
    return false;
  }
}
