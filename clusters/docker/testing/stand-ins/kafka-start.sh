#!/bin/bash -e
file=/opt/kafka/config/server.properties
setting() { sed -n "s/^$1=//p" $file | tail -n 1; }
default() { [ -n "$(setting $1)" ] || echo "$1=$2" >> $file; }

prefix=KAFKA_ data=/tmp/kafka-logs
if env | grep -q ^KAFKA_CFG_; then prefix=KAFKA_CFG_ data=/bitnami/kafka/data CLUSTER_ID=$KAFKA_KRAFT_CLUSTER_ID; fi
cat /mnt/shared/config/server.properties > $file 2> /dev/null || true
for name in $(compgen -e $prefix | grep -Ev '_OPTS$|^KAFKA_(LOG4J|JMX)_'); do
  key=$(sed "s/^$prefix//; s/___/-/g; s/_/./g; s/\.\./_/g" <<< $name | tr A-Z a-z)
  echo "$key=$(printenv $name)" >> $file
done
[ -s $file ] || echo 'node.id=1
process.roles=broker,controller
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
advertised.listeners=PLAINTEXT://localhost:9092
controller.listener.names=CONTROLLER
controller.quorum.voters=1@localhost:9093
offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
log.dirs=/tmp/kraft-combined-logs' > $file
default listeners "$(setting advertised.listeners | sed -E 's|://[^:,]*:|://0.0.0.0:|g')"
default log.dirs $data
# The cleaner's usual buffer would take half of the small heap.
default log.cleaner.dedupe.buffer.size 8388608

if [ -n "$(setting process.roles)" ] && [ ! -f "$(setting log.dirs | cut -d, -f1)/meta.properties" ]; then
  [ -n "$CLUSTER_ID" ] || CLUSTER_ID=5L6g3nShT-eMCtK--X86sw
  ARCHIVE_FLAG= kafka-storage.sh format --cluster-id "$CLUSTER_ID" --config $file
fi
LOG_LEVEL=info exec kafka-run-class.sh kafka.Kafka $file
