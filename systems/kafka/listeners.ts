/** Reads the listeners of a Kafka or Redpanda broker from the settings of its service. */
import type { ListenerHints } from '../../src/internal.js';

type Setting = (name: string) => string;

interface Address {
  /** In upper case. Redpanda's only listener needs none. */
  readonly name: string;
  readonly host: string;
  readonly port: number;
}

/** Such as `PLAINTEXT://kafka:9092`, `CONTROLLER://:9093` or `0.0.0.0:9092`. */
const ADDRESS = /^(?:([\w-]+):\/\/)?(.*):(\d+)$/;
const LOOPBACK = /^(localhost|127\.[\d.]+|\[::1\])$/;
const WILDCARD = /^(0\.0\.0\.0|\[::\])$/;
const SECURED_PROTOCOL = /^(SSL|SASL_)/;

/** The listeners that clients in another container can use, in the order of the settings. */
export function clientListeners(setting: Setting): ListenerHints[] {
  const advertised = addressesIn(property(setting, 'advertised.listeners') || setting('--advertise-kafka-addr'));
  const configured = addressesIn(property(setting, 'listeners') || setting('--kafka-addr'));
  // cp-kafka opens the advertised ports if it is given no listeners.
  const bound = configured.length > 0 ? configured : advertised.map((address) => ({ ...address, host: '' }));
  const reserved = controllerListeners(setting);
  return bound
    .filter(({ name, host }) => !reserved.includes(name) && !LOOPBACK.test(host))
    .map((listener) => {
      const { host, port } = advertised.find(({ name }) => name === listener.name) ?? listener;
      return {
        port: listener.port,
        advertised: { host: host.replace(WILDCARD, ''), port },
        isSecured: SECURED_PROTOCOL.test(protocolOf(listener.name, setting)),
      };
    });
}

/** A property of the broker, from the variables of apache/kafka and cp-kafka, those of bitnami/kafka, or a file. */
function property(setting: Setting, key: string): string {
  const variable = key.toUpperCase().replaceAll('.', '_');
  return setting(`KAFKA_${variable}`) || setting(`KAFKA_CFG_${variable}`) || setting(key);
}

function controllerListeners(setting: Setting): string[] {
  const ofQuorum = property(setting, 'controller.listener.names') || 'CONTROLLER';
  const ofZooKeeperMode = property(setting, 'control.plane.listener.name');
  return itemsOf(`${ofQuorum},${ofZooKeeperMode}`.toUpperCase());
}

/** A listener that the map does not list is named after its protocol. */
function protocolOf(name: string, setting: Setting): string {
  const entries = itemsOf(property(setting, 'listener.security.protocol.map').toUpperCase());
  return entries.find((entry) => entry.startsWith(`${name}:`))?.slice(name.length + 1) ?? name;
}

function addressesIn(list: string): Address[] {
  return itemsOf(list).flatMap((item) => {
    const [, name = '', host = '', port] = ADDRESS.exec(item) ?? [];
    return port === undefined ? [] : [{ name: name.toUpperCase(), host, port: Number(port) }];
  });
}

function itemsOf(list: string): string[] {
  return list.split(/[\s,"']+/).filter(Boolean);
}
