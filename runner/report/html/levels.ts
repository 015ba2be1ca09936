import { z } from 'zod';
import type { StoredResults } from '../../store/schema.js';
import { html, type Markup } from './escape.js';
import { mark, section } from './parts.js';

const levelsSchema = z.object({
  level: z.string().optional(),
  levels: z.record(z.string(), z.union([z.boolean(), z.literal('unknown')])),
  strongest: z.array(z.string()),
});

const MARKS = { true: mark('ok', '✓ held'), false: mark('invalid', '✗ broken'), unknown: mark('unknown', '? unknown') };

/** The verdict at every isolation level, if a checker's details have them. */
export function levelsSection({ checkers }: StoredResults): Markup | undefined {
  const [judged] = checkers.flatMap(({ details }) => levelsSchema.safeParse(details).data ?? []);
  if (judged === undefined) return undefined;
  const items = Object.entries(judged.levels).map(([name, verdict]) => {
    const notes = [name === judged.level && 'judged', judged.strongest.includes(name) && 'strongest held'];
    const note = notes.filter(Boolean).join(', ');
    const label = note === '' ? name : html`<b>${name}</b> <small>(${note})</small>`;
    return html`<li>${MARKS[`${verdict}`]} <span>${label}</span></li>`;
  });
  const intro = html`<p class="note">What this history keeps, from strong to weak. The verdict is about the level marked
    “judged”. A level that held here may still be broken in another run. What most SQL databases call REPEATABLE READ is
    snapshot-isolation here.</p>`;
  return section('levels', 'Isolation levels', intro, html`<ul class="levels">${items}</ul>`);
}
