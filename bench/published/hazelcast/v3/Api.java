import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.IAtomicReference;

/** Before 3.12, an atomic reference lives in a partition and needs no configuration. */
final class Api {
  static void disableDiscovery(Config config) {
    config.getNetworkConfig().getJoin().getMulticastConfig().setEnabled(false);
  }

  static void enableReferences(Config config, int members) {}

  static IAtomicReference<String> reference(HazelcastInstance hazelcast, String name) {
    return hazelcast.getAtomicReference(name);
  }
}
