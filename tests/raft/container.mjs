// Starts the server in a container of compose.yaml, with a configuration from the environment.
const { NAME: name, MEMBERS: members, RAFT_BUG: bug } = process.env;

const addresses = members.split(',').map((member) => member.split(':'));
const peers = addresses.filter(([host]) => host !== name).map(([host, port]) => [host, { host, port: Number(port) }]);

process.argv[2] = JSON.stringify({
  name,
  listen: { client: { port: 8000 }, peer: { port: 7000 } },
  peers: Object.fromEntries(peers),
  options: {
    bugs: bug ? [bug] : [],
    electionMs: 350,
    leaseMs: 300,
    noop: true,
    batch: 16,
    sending: 'lockstep',
    transport: 'tcp',
    requestMs: 1000,
    reads: 'leader',
    followers: 'forward',
  },
});
// The first process of a container would ignore this signal.
process.on('SIGTERM', () => process.exit(0));
await import('./server.mjs');
