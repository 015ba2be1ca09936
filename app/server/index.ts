export { browserApp, type BrowserOptions } from './app.js';
export { listen, type Listening, type ListenOptions } from './listen.js';
