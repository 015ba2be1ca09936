# Runs in a private network namespace. Each probe prints its name, then 0 on success, or 1 and the reason.
why() { echo "$1" | grep -i -m 1 -E 'error|not permitted|denied' || echo "$1" | tail -n 1; }
try() { name=$1; shift; if output=$("$@" 2>&1); then echo "$name 0 $output"; else echo "$name 1 $(why "$output")"; fi; }
mac=02:00:00:00:00:01
try nft nft -f - <<END
table inet faultline_probe {
  counter c { }
  chain in { type filter hook input priority -300; policy accept;
    ether saddr $mac tcp dport 1 counter name c reject with tcp reset
    ether saddr $mac counter name c drop
  }
}
END
try duplicate nft -f - <<END
table ip faultline_probe {
  chain out { type filter hook output priority -300; policy accept;
    ip daddr 127.0.0.1 numgen random mod 1000 < 1 dup to 127.0.0.1
  }
}
END
try packets node /opt/faultline/link-agent.js --try
try sockets node /opt/faultline/link-agent.js --try-sockets
try strace strace -f -o /dev/null -e trace=fsync -e inject=fsync:delay_enter=1ms true
lib=$(ls /usr/lib/*/faketime/libfaketimeMT.so.1 2>/dev/null)
try faketime sh -c "test $(( $(LD_PRELOAD=$lib FAKETIME=+2d date +%s) - $(date +%s) )) -gt 86400"
