import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.cp.IAtomicReference;

/** In version 5, the atomic reference is in the CP subsystem. */
final class Api {
  static void disableDiscovery(Config config) {
    config.getNetworkConfig().getJoin().getMulticastConfig().setEnabled(false);
    config.getNetworkConfig().getJoin().getAutoDetectionConfig().setEnabled(false);
  }

  static void enableReferences(Config config, int members) {
    var cp = config.getCPSubsystemConfig();
    cp.setCPMemberCount(members);
    // The log is short, so that members take and send snapshots during a run.
    cp.getRaftAlgorithmConfig().setCommitIndexAdvanceCountToSnapshot(100);
  }

  static IAtomicReference<String> reference(HazelcastInstance hazelcast, String name) {
    return hazelcast.getCPSubsystem().getAtomicReference(name);
  }
}
