/** A bit set of small integers, stored at the end of a state with 31 bits per word and no trailing zero words. */
const BITS = 31;

/** Returns the members of the set that starts at word `first`, in ascending order. */
export function numbersIn(words: readonly number[], first: number): readonly number[] {
  const numbers: number[] = [];
  for (let word = first; word < words.length; word++) {
    for (let rest = words[word] as number; rest !== 0; rest &= rest - 1)
      numbers.push((word - first) * BITS + 31 - Math.clz32(rest & -rest));
  }
  return numbers;
}

/** Whether the set that starts at word `first` contains a number. */
export function hasNumber(words: readonly number[], first: number, number: number): boolean {
  return (((words[first + Math.floor(number / BITS)] ?? 0) >>> (number % BITS)) & 1) === 1;
}

/** Adds numbers, in place, to the set that starts at word `first`. */
export function addNumbers(words: number[], first: number, numbers: readonly number[]): void {
  for (const number of numbers) {
    const word = first + Math.floor(number / BITS);
    while (words.length <= word) words.push(0);
    words[word] = (words[word] as number) | (1 << (number % BITS));
  }
}
