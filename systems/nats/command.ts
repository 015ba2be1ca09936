import { announcedBy, type CommandLine, type Node, type Run } from '../../src/index.js';

/**
 * How a server is started: it dials all others, and tells everybody the one address at which it is reached, so that no
 * way between two nodes goes round their link.
 */
export function natsProgram(node: Node, run: Run): CommandLine {
  const { nodes } = run.cluster;
  const client = node.listen('client');
  const peer = node.listen('peer');
  const announced = announcedBy(node, 'peer', nodes);
  const flags = {
    server_name: node.name,
    addr: client.host,
    port: client.port,
    http_port: node.listen('monitor').port,
    store_dir: node.dataDir,
    cluster_name: 'faultline',
    cluster: `nats://${peer.host}:${peer.port}`,
    cluster_advertise: `${announced.host}:${announced.port}`,
    // Itself among them: by their number the first leader knows how many servers it has to wait for.
    routes: nodes.map((other) => routeTo(other === node ? peer : node.peer(other.name, 'peer'))).join(','),
  };
  return ['nats-server', '--jetstream', ...Object.entries(flags).map(([name, value]) => `--${name}=${value}`)];
}

function routeTo({ host, port }: { readonly host: string; readonly port: number }): string {
  return `nats://${host}:${port}`;
}
