import { isIPv6 } from 'node:net';

/** Where the proxy listens. Linux gives no outgoing connection a port as high as this. */
export const PROXY_PORT = 61_999;

/** After every filter on the way in, and before every filter and connection tracking on the way out. */
const PRIORITY = { input: 400, output: -400 };

/**
 * The nftables rules that lead these clients from the database's port to the proxy. Others cannot reach it.
 *
 * They rewrite the port of each packet right next to the socket. NAT would do that before the filters, so the rules and
 * the queues of faults would see the proxy's port, and the packets that a queue injects would confuse its state.
 */
export function redirectRules(port: number, clients: readonly string[]): string {
  const from = clients.map((address) => `${isIPv6(address) ? 'ip6' : 'ip'} saddr ${address}`);
  return [
    'table inet faultline_statements {',
    '  chain in {',
    `    type filter hook input priority ${PRIORITY.input}; policy accept;`,
    `    tcp dport ${PROXY_PORT} drop`,
    ...from.map((client) => `    ${client} tcp dport ${port} tcp dport set ${PROXY_PORT}`),
    '  }',
    '  chain out {',
    `    type filter hook output priority ${PRIORITY.output}; policy accept;`,
    `    tcp sport ${PROXY_PORT} tcp sport set ${port}`,
    '  }',
    '}',
    '',
  ].join('\n');
}
