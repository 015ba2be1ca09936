package kv;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Status;
import java.util.concurrent.CompletableFuture;

/** Lets a request wait for the end of an asynchronous call to JRaft. */
final class Outcome implements Closure {
  private final CompletableFuture<Status> status = new CompletableFuture<>();
  private volatile boolean tookEffect;

  static void check(Status status) {
    if (!status.isOk()) {
      throw new IllegalStateException(status.toString());
    }
  }

  @Override
  public void run(Status result) {
    status.complete(result);
  }

  /** Ends the wait for a command that the state machine has applied. */
  void applied(boolean tookEffect) {
    this.tookEffect = tookEffect;
    run(Status.OK());
  }

  /** Waits for the call to end, and throws if it has failed. */
  void await() {
    check(status.join());
  }

  boolean tookEffect() {
    return tookEffect;
  }
}
