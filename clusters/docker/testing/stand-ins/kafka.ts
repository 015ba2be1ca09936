import { readFileSync } from 'node:fs';
import { SERVERS, type StandIn } from '../stand-in.js';

const CLASSES = '/opt/kafka/classes.jsa';

/** The nodes share a few cores, so Java compiles little, collects in one thread, and maps classes from an archive. */
export const RUN_CLASS = `#!/bin/bash
exec /opt/java/bin/java \${KAFKA_HEAP_OPTS:--Xmx256m} -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData \\
  \${ARCHIVE_FLAG:--XX:SharedArchiveFile=${CLASSES}} -Xlog:disable -cp '/opt/jars/*' \\
  -Dorg.slf4j.simpleLogger.defaultLogLevel=\${LOG_LEVEL:-warn} -Dorg.slf4j.simpleLogger.showDateTime=true \\
  -Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS $KAFKA_OPTS "$@"`;

/**
 * Turns the variables into settings, formats an empty data folder and starts the server. Variables that start with
 * KAFKA_CFG_ select the ways of bitnami/kafka. Missing listeners follow from the advertised ones, as in cp-kafka.
 */
const startScript = (): string => readFileSync('clusters/docker/testing/stand-ins/kafka-start.sh', 'utf8').trimEnd();

const TOOLS = {
  'kafka-storage': 'kafka.tools.StorageTool',
  'kafka-configs': 'kafka.admin.ConfigCommand',
  'kafka-topics': 'org.apache.kafka.tools.TopicCommand',
  'kafka-metadata-quorum': 'org.apache.kafka.tools.MetadataQuorumCommand',
  'kafka-console-consumer': 'org.apache.kafka.tools.consumer.ConsoleConsumer',
};

/** cp-kafka has the tools without the ending of their names. */
const toolScripts = Object.entries(TOOLS).flatMap(([tool, main]) =>
  [tool, `${tool}.sh`].map((name) => [name, `#!/bin/sh\nexec kafka-run-class.sh ${main} "$@"`] as const),
);

/** Runs a node once, to archive the classes that it loads. */
const ARCHIVE_CLASSES = `/opt/java/bin/java -Xshare:dump > /dev/null
    echo 127.0.0.1 $HOSTNAME >> /etc/hosts
    ARCHIVE_FLAG=-XX:ArchiveClassesAtExit=${CLASSES} kafka-start > /tmp/log 2>&1 &
    until grep -qs 'Kafka Server started' /tmp/log; do kill -0 $! || { cat /tmp/log >&2; exit 1; }; sleep 0.2; done
    kafka-topics.sh --bootstrap-server localhost:9092 --create --topic first
    kill $!
    wait $! || true
    rm -r /tmp/log /tmp/kraft-combined-logs /opt/kafka/config/*`;

/** Imitates apache/kafka in one version. */
export function kafkaStandIn(name: string, version: string): StandIn {
  return {
    name,
    base: SERVERS,
    maven: [
      `org.apache.kafka:kafka_2.13:${version}`,
      `org.apache.kafka:kafka-tools:${version}`,
      'org.slf4j:slf4j-simple:1.7.36',
    ],
    scripts: () => ({
      'kafka-run-class.sh': RUN_CLASS,
      'kafka-start': startScript(),
      ...Object.fromEntries(toolScripts),
    }),
    setup: `useradd --non-unique --uid 1000 appuser
    install -d -o appuser /opt/kafka/{bin,config} /etc/kafka/{docker,secrets} /mnt/shared/config
    install -d -o appuser /var/lib/kafka/data /bitnami/kafka
    ln -s /usr/local/bin/kafka-*.sh /opt/kafka/bin
    ln -s /usr/local/bin/kafka-start /etc/kafka/docker/run
    rm -f /opt/jars/slf4j-reload4j-*
    ${ARCHIVE_CLASSES}`,
    changes: [
      'USER appuser',
      'VOLUME /etc/kafka/secrets /var/lib/kafka/data /mnt/shared/config',
      'EXPOSE 9092',
      'CMD ["/etc/kafka/docker/run"]',
    ],
  };
}

export const standIn = kafkaStandIn('kafka', '3.9.2');
