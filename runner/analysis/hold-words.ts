import { plural } from '../shared/text.js';

/** Such as "2 holds and 1 lost reply". */
export function holdsText(holds: number, cuts: number): string {
  const counts = [holds > 0 && plural(holds, 'hold'), cuts > 0 && plural(cuts, 'lost reply', 'lost replies')];
  return counts.filter(Boolean).join(' and ') || 'no holds';
}
