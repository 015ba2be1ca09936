import { SERVERS, type StandIn } from '../stand-in.js';

/** What the Dockerfile of examples/cases/redlock-lost-update builds. */
export const standIn: StandIn = {
  name: 'redlock',
  base: SERVERS,
  npm: ['express@5.3.0', 'ioredis@6.2.0', 'redlock@4.2.0'],
  changes: ['WORKDIR /app', 'CMD ["node"]'],
};
