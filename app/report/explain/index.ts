export { parseExplained, type Explained } from './explained.js';
export { explainHtml, type ExplainOptions } from './render.js';

export { EXPLAIN_FILE } from './render.js';
