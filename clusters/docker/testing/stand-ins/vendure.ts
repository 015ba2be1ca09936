import { SERVERS, type StandIn } from '../stand-in.js';

/** What the Dockerfile of examples/vendure builds. */
export const standIn: StandIn = {
  name: 'vendure',
  base: SERVERS,
  npm: ['@vendure/core@3.7.3', 'pg@8.23.1'],
  changes: ['WORKDIR /app', 'CMD ["node"]'],
};
