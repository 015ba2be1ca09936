import { Redis } from 'ioredis';

// Commands wait while Redis is away, as BullMQ requires. The keep-alive notices a server that vanished.
export const redis = new Redis(process.env.REDIS_URL, { maxRetriesPerRequest: null, keepAlive: 5000 });
redis.on('error', (error) => console.error(`redis: ${error.message}`));
