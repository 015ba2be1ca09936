/** Lets a finding say why a user's model refuses the answer that no order explains. */
import type { Operation } from '../../src/internal.js';
import { brief, givenBrief, type Finding } from '../shared/brief.js';
import { showOperation } from '../shared/words.js';

const REASONS_TOLD = 4;

/** There are several `reasons` if they differ between the states that were possible. The first leads. */
export function withReasons<F extends Finding>(finding: F, refused: Operation, reasons: readonly string[] = []): F {
  const told = reasons.map((reason) => reason.trim().replaceAll(/\s+/g, ' ').replace(/\.$/, '')).filter(Boolean);
  if (told.length === 0) return finding;
  const all = told.slice(0, REASONS_TOLD).join('; or ') + (told.length > REASONS_TOLD ? '; and so on' : '');
  const { brief: deed, culprit } = brief(refused, '{node} {did}');
  const sentences = [`${deed}: ${all}.`, `${deed}: ${told[0]}.`];
  const headline = sentences.find((sentence) => givenBrief(sentence).brief === sentence) ?? `${told[0]}.`;
  const depending = told.length === 1 ? '' : ', depending on the state';
  const message = `The model refuses ${showOperation(refused)}${depending}: ${all}. ${finding.message}`;
  return { ...finding, ...givenBrief(headline), culprit, message };
}
