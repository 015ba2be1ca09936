export { messageDiagram, type DiagramOptions } from './diagram.js';
export type { MessagesInput } from './input.js';
export { messagesHtml, type MessagesOptions } from './render.js';

export { MESSAGES_FILE } from './render.js';
