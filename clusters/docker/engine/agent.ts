import { Agent as HttpAgent, type ClientRequest } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import { ownCall } from '../../../src/internal.js';
import type { EngineAddress } from './address.js';
import { sshAgent } from './ssh-agent.js';

/** The settings of Node's global agents. */
const POOLED = { keepAlive: true, timeout: 5000 };

/** The method through which an agent gets every request. Node's types leave it out. */
interface TakesRequests {
  addRequest(request: ClientRequest, ...rest: unknown[]): void;
}

/**
 * The HTTP agent for an engine. It makes a request fail if its connection closes in the middle of the response.
 * dockerode listens only for the errors of requests, and would wait for the rest for ever.
 */
export function agentFor(address: EngineAddress): HttpAgent {
  const agent = plainAgentFor(address) as HttpAgent & TakesRequests;
  const addRequest = agent.addRequest.bind(agent);
  const createConnection = agent.createConnection.bind(agent);
  agent.createConnection = (...args) => ownCall(() => createConnection(...args));
  agent.addRequest = (request, ...rest) => {
    request.once('response', (response) => response.once('error', (error) => request.emit('error', error)));
    addRequest(request, ...rest);
  };
  return agent;
}

function plainAgentFor(address: EngineAddress): HttpAgent {
  if (address.kind === 'ssh') return sshAgent(address);
  return address.kind === 'tcp' && address.tls !== undefined ? new HttpsAgent(POOLED) : new HttpAgent(POOLED);
}
