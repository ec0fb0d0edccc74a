package dev.ringo.times;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.pollinterval.IterativePollInterval;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestPlan;

/**
 * Listener that has tests check an awaited condition at growing intervals. Many conditions ask all
 * nodes, and would use a lot of CPU time in a long wait.
 */
public final class PollIntervals implements TestExecutionListener {

  private static final Duration FIRST = Duration.ofMillis(100);
  private static final Duration LONGEST = Duration.ofMillis(500);

  @Override
  public void testPlanExecutionStarted(TestPlan plan) {
    try {
      Default.set();
    } catch (NoClassDefFoundError e) {
      // The tests of this module do not use Awaitility.
    }
  }

  /** The use of Awaitility, in a class that can be missing. */
  private static final class Default {

    static void set() {
      Awaitility.setDefaultPollDelay(FIRST);
      Awaitility.setDefaultPollInterval(IterativePollInterval.iterative(Default::next, FIRST));
    }

    private static Duration next(Duration last) {
      Duration longer = last.multipliedBy(6).dividedBy(5);
      return longer.compareTo(LONGEST) < 0 ? longer : LONGEST;
    }
  }
}
