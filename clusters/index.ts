/** The built-in cluster providers. */
export { dockerProvider } from './docker/index.js';
export { localProvider } from './local/index.js';
export { simProvider } from './sim/index.js';
export { sshProvider } from './ssh/index.js';

/** What `faultline image` needs. */
export { connectEngine } from './docker/engine/connect.js';
export { ensureImage, listImages, removeImages, type ImageMode, type OwnImage } from './docker/image/index.js';
