import { SERVERS, type StandIn } from '../stand-in.js';

/** Node.js with the drivers of the servers in tests/fixtures/races. */
export const standIn: StandIn = {
  name: 'races',
  base: SERVERS,
  npm: ['ioredis@5.9.2', 'mongodb@6.22.0', 'mysql2@3.27.0', 'pg@8.23.1'],
  changes: ['USER nobody', 'CMD ["node"]'],
};
