import type { StandIn } from '../stand-in.js';
import { standIn as redis } from './redis.js';

export const standIn: StandIn = { ...redis, name: 'redis8', conda: ['redis-server=8.8.0'] };
