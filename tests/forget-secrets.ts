// Files that share a process must not hide each other's passwords.
import { forgetSecrets } from '../src/secrets/known.js';

forgetSecrets();
