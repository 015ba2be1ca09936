import { hash } from 'node:crypto';
import { hide } from '../../src/secrets/hide.js';

const MAX_LENGTH = 100;

/**
 * A name for the results that has no secret, and that every file system and store of artifacts accepts. If it has to
 * differ from the original, a digest keeps it apart from others.
 */
export function portableName(original: string | Buffer): string {
  const name = String(original);
  const plain = hide(name)
    .replace(/[^\w.@+-]|\.$/g, '_')
    .slice(-MAX_LENGTH);
  return plain === name ? name : `${hash('sha256', original).slice(0, 4)}-${plain}`;
}
