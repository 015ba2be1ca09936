import { removeRules, tableNames } from './rules.js';

/** Removes the queues and delays of an agent, then runs its argument with nft. */
const REMOVE_RULES = `
for iptables in iptables ip6tables; do
  while $iptables -w 5 -D INPUT -j FAULTLINE; do :; done
  $iptables -w 5 -F FAULTLINE && $iptables -w 5 -X FAULTLINE
done 2>/dev/null
tc qdisc show | while read -r _ kind handle _ device rest; do
  case "$kind $handle $rest" in "netem 10: parent 1:10 limit 100000 "*) tc qdisc del dev "$device" root;; esac
done
exec nft "$1"`;

/** A command that removes what a run's agent has left in its network namespace. */
export function removalCommand(runId: string): [string, ...string[]] {
  return ['sh', '-c', REMOVE_RULES, 'sh', removeRules(tableNames(runId))];
}
