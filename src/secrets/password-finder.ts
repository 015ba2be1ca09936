/** Finds known passwords in output, as far as the places that are masked would not give them away. */
import { unescape } from 'node:querystring';
import { base64Forms, byteForms, escapedForms } from './encodings.js';
import { Literals, SHORTEST_LITERAL } from './literals.js';
import { isOrdinary } from './names.js';
import { finderOf, LONG_PASSWORD, merged } from './passwords.js';
import { isMadeUp } from './random.js';
import type { Span } from './span.js';
import { findAcrossLines, unwrapped } from './wrapped.js';

type Finder = (text: string) => Span[];

export interface PasswordFinder {
  readonly wholesIn: Finder;
  /** Finds what is left of a password that was cut at either end. */
  readonly piecesIn: Finder;
}

/** A piece that consists of ordinary words must be this long, and most of its password. */
const LONG_PIECE = 12;
/** A shorter one would be found in hashes by chance. */
const SHORT_HEX = /^[\da-f-]{1,9}$/i;

/** `names` are those of users, databases, tests and folders, which output must keep. */
export function passwordFinder(passwords: readonly string[], names: readonly string[]): PasswordFinder {
  const plain = [...new Set(passwords.flatMap((password) => [password.trim(), unescape(password.trim())]))];
  const parts = [...new Set(names.flatMap((name) => [name, ...name.split(/[\\/]/)]))];
  const named = plain.filter((password) => parts.some((name) => isNamedBy(password, name)));
  const others = plain.filter((password) => !named.includes(password) && !isOrdinary(password));
  const distinct = others.filter(isDistinct);
  const findEscaped = finderOf(passwords, named);

  const wholes = new Literals({ keepsEveryStart: true });
  const forms = [...plain.flatMap(base64Forms), ...others.flatMap(byteForms), ...distinct.flatMap(escapedForms)];
  for (const form of forms) wholes.add(unwrapped(form));
  const findWholes: Finder = (text) => findAcrossLines(text, (joined) => wholes.findIn(joined));

  const around = parts.filter((name) => others.some((password) => name.includes(password)));
  return {
    wholesIn: (text) => outside(around, text, [...findEscaped(text), ...findWholes(text)]),
    piecesIn: pieceFinder(distinct, names),
  };
}

/** Whether a password is a name, or one of its words. Then output has it in many places that anyone can guess. */
function isNamedBy(password: string, name: string): boolean {
  return name === password || (/^[a-z]+$/i.test(password) && name.split(/[^a-z\d]+/i).includes(password));
}

/** Whether a password can be told from the word around it. */
function isDistinct(password: string): boolean {
  if (password.length < SHORTEST_LITERAL || !/\D/.test(password)) return false;
  if (password.length >= LONG_PASSWORD || isMadeUp(password)) return true;
  const word = password.replace(/[^a-z]/gi, '');
  return word !== password && !(word.length > 4 && isOrdinary(word));
}

function pieceFinder(passwords: readonly string[], names: readonly string[]): Finder {
  const pieces = new Literals();
  for (const form of new Set(passwords.flatMap((one) => [...escapedForms(one), ...base64Forms(one)]).map(unwrapped)))
    for (let at = 0; at < form.length; at++) pieces.add(form.slice(at, at + SHORTEST_LITERAL));
  const isMostOfOne = (piece: string): boolean =>
    piece.length >= LONG_PIECE && passwords.some((one) => 3 * piece.length >= 2 * one.length && one.includes(piece));
  return (text) =>
    findAcrossLines(text, (joined) => merged(pieces.findIn(joined))).filter(([start, end]) => {
      const piece = unwrapped(text.slice(start, end));
      const standsAlone = !/\w/.test(text.charAt(start - 1) + text.charAt(end));
      const isTelling = (isMadeUp(piece) && !SHORT_HEX.test(piece)) || (standsAlone && isMostOfOne(piece));
      return isTelling && !names.some((name) => name.includes(piece));
    });
}

/** The spans that are not part of one of these names. */
function outside(names: readonly string[], text: string, spans: Span[]): Span[] {
  const isIn = (name: string, [start, end]: Span): boolean =>
    text.slice(Math.max(0, end - name.length), start + name.length).includes(name);
  return names.length === 0 ? spans : spans.filter((span) => !names.some((name) => isIn(name, span)));
}
