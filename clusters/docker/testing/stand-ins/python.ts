import { SERVERS, type StandIn } from '../stand-in.js';

export const standIn: StandIn = { name: 'python', base: SERVERS, changes: ['CMD ["python3"]'] };
