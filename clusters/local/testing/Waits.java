import java.util.concurrent.locks.LockSupport;

/** Waits with each mechanism that Java has, and prints its name and whether the wait ended early. */
class Waits {
  static final long WAIT_MS = 50;

  interface Way {
    void await() throws InterruptedException;
  }

  public static void main(String[] args) throws InterruptedException {
    Object monitor = new Object();
    while (true) {
      say("sleep", () -> Thread.sleep(WAIT_MS));
      say("park", () -> LockSupport.parkNanos(WAIT_MS * 1_000_000));
      say("monitor", () -> {
        synchronized (monitor) {
          monitor.wait(WAIT_MS);
        }
      });
    }
  }

  static void say(String name, Way way) throws InterruptedException {
    long began = System.nanoTime();
    way.await();
    System.out.println(name + (System.nanoTime() - began < WAIT_MS * 980_000 ? " early" : " true"));
  }
}
