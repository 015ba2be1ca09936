import { readFileSync } from 'node:fs';
import { db } from './db.js';

await db.query(readFileSync(new URL('schema.sql', import.meta.url), 'utf8'));
await db.end();
