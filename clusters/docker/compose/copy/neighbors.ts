import { escaped, freeName, type Project, type Service } from '../read/project.js';
import type { Copy } from './copy.js';

/** Passes connections from a port of localhost on to the same port of a host, and then reports that it is ready. */
const RELAY = `const [host, port] = process.argv.slice(1);
const server = net.createServer({ noDelay: true }, (near) => {
  const far = net.connect({ host, port, noDelay: true });
  stream.pipeline(near, far, near, () => undefined);
});
server.listen(port, '127.0.0.1', () => fs.writeFileSync('/tmp/ready', ''));`;

/**
 * A node that shared the network of another one in the original still finds that neighbor's port at localhost. `helper`
 * has the image and the labels for the relay.
 */
export function relayToNeighbors({ file, nodes }: Copy, project: Project, helper: Service): void {
  for (const { service, program, holder } of nodes) {
    const neighbor = nodes.find((node) => node.service === project.file.services[service]?.['x-neighbor']);
    const own = file.services[program];
    if (neighbor === undefined || own === undefined) continue;
    const relay = freeName(`${program}-to-${neighbor.service}`, file.services);
    file.services[relay] = {
      ...helper,
      pull_policy: 'never',
      entrypoint: ['node', '-e', escaped(RELAY), neighbor.service, String(neighbor.port)],
      network_mode: `service:${holder}`,
      healthcheck: { test: ['CMD', 'test', '-e', '/tmp/ready'], interval: '2s', retries: 15 },
    };
    own.depends_on = { ...own.depends_on, [relay]: { condition: 'service_healthy' } };
  }
}
