import type { StandIn } from '../stand-in.js';
import { standIn as redis } from './redis.js';

export const standIn: StandIn = { ...redis, name: 'valkey', conda: ['valkey-server=9.1.0'] };
