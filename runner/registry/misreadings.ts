/** What a history that is refused or invalid may have meant. Separate from models.ts, because few checks need it. */
export { questioned, type Inquiry } from '../../checkers/judgment/questions.js';
export { nounOf, sampleOf, startGuesses, type Guess } from '../../checkers/misreading/guesses.js';
export { asRenamed, readsOnlyUnwritten } from '../../checkers/misreading/nonsense.js';
export { hasKey, withKeys, withoutKeys, type Rewrite } from '../../checkers/misreading/rewrites.js';
export { FOREIGN_MODELS } from '../../checkers/misreading/foreign-models.js';
export { isChangeName } from '../../checkers/meaning/terms.js';
export { saysNothingThere } from '../../checkers/meaning/replies.js';
