import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.IAtomicReference;

/** Version 3.12 recommends the atomic reference of the CP subsystem. */
final class Api {
  static void disableDiscovery(Config config) {
    config.getNetworkConfig().getJoin().getMulticastConfig().setEnabled(false);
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
