/** Looks for proof that a creation concerns only a new entity, before the draft changes or deletes that entity. */
import { isCounted } from '../guess/counted-ids.js';
import { pathOf, requestTo } from '../guess/requests.js';
import { confines } from '../guess/safety.js';
import { type Choice, labelOf, type Resource, SUBJECT } from '../guess/scope.js';
import { slotsOf } from '../guess/slots.js';
import { constant } from '../plan/plan.js';
import type { Round } from '../plan/round.js';
import type { Permission } from '../plan/server.js';
import { collectionOf, nounOf, shapeOf } from '../routes.js';
import { type Recipe, stepsFor } from './entities.js';

const NOT_FOUND = 404;

/** Whether one of the chosen values is a name or an entity of the draft. */
export function isConfined(choice: Choice): boolean {
  return [...choice].some(([{ guesses }, i]) => confines(guesses[i]));
}

/** Without a name or an entity of the draft, the fields of a POST may select existing data, even by their absence. */
export function possibleFilters(
  { parent, producer }: Pick<Resource, 'parent' | 'producer'>,
  choice: Choice,
  { anyValue }: Permission,
): readonly string[] {
  if (parent !== undefined || isConfined(choice)) return [];
  const chosen = [...choice.keys()].filter(({ kind }) => kind !== 'switch');
  const all = slotsOf(producer.operation, '').filter(({ schema }) => schema.type !== 'boolean');
  const labels = (chosen.length > 0 ? chosen : all).map(labelOf);
  return labels.some((label) => anyValue.has(label)) ? [] : labels;
}

/** Whether the path of an entity is one of those that its producer fills. If not, its id may be a stranger's there. */
export function isPathOfProducer({ item, producer, parent }: Recipe, isKeyUnmistakable: boolean): boolean {
  if (item === undefined || isKeyUnmistakable) return true;
  if (`${producer.shape}/`.startsWith(`${shapeOf(collectionOf(item))}/`)) return true;
  // A shallow path, such as `/comments/{id}` for `POST /posts/{id}/comments`.
  return parent !== undefined && nounOf(item) === nounOf(producer);
}

/** The id that follows a counted one, if nothing has it yet. */
export async function freeIdAfter(id: unknown, recipe: Recipe, round: Round): Promise<string | undefined> {
  const { get, keys } = recipe;
  if (get === undefined || keys.length !== 1 || !isCounted(id)) return undefined;
  const next = String(BigInt(String(id)) + 1n);
  const { status } = await round.send(requestTo(get, pathOf(get, stepsFor(recipe, SUBJECT).parent, [constant(next)])));
  return status === NOT_FOUND ? next : undefined;
}
