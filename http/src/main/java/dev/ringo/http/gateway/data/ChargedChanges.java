package dev.ringo.http.gateway.data;

import akka.util.ByteString;
import dev.ringo.http.exchange.ByteBudget;
import dev.ringo.http.exchange.Charge;
import dev.ringo.http.exchange.FlowStage;
import dev.ringo.model.ReadException;
import java.time.Duration;

/**
 * A stage that charges the changes of a watch to the budget for replies until the client has taken
 * them, which a timer checks. A client that keeps up is charged for the last change, a slower one
 * for all changes since it fell behind. Fails with {@link Charge#BUDGET_EXHAUSTED}.
 */
final class ChargedChanges extends FlowStage<ByteString, ByteString> {

  /** Number of copies of a change in memory: as received, as text, and in pieces. */
  private static final int COPIES_PER_CHANGE = 3;

  private static final Duration CHECK_INTERVAL = Duration.ofMillis(200);

  private final ByteBudget replies;
  private final long max;

  ChargedChanges(ByteBudget replies, long max) {
    this.replies = replies;
    this.max = max;
  }

  @Override
  protected FlowLogic logic() {
    return new Logic();
  }

  private final class Logic extends FlowLogic {

    private final Charge charge = Charge.ofWatch(replies, max);
    private final Charge.Stall stall = charge.reclaimable(inStage(this::abort));
    private boolean isMoving;
    private boolean keepsUp = true;

    @Override
    public void onPush() {
      ByteString change = grab(in);
      isMoving = true;
      if (!isTimerActive(CHECK_INTERVAL)) {
        scheduleWithFixedDelay(CHECK_INTERVAL, CHECK_INTERVAL, CHECK_INTERVAL);
      }
      long bytes = (long) COPIES_PER_CHANGE * change.size();
      if (keepsUp ? charge.hold(bytes) : charge.add(bytes)) {
        stall.begin();
        push(out, change);
      } else {
        abort();
      }
    }

    @Override
    public void onTimer(Object timerKey) {
      keepsUp = hasBeenPulled(in);
      if (keepsUp) {
        charge.hold(0);
        cancelTimer(timerKey);
      } else if (!isMoving && !charge.hold(max)) {
        abort();
      }
      isMoving = false;
    }

    @Override
    public void onPull() {
      stall.end();
      pull(in);
    }

    private void abort() {
      failStage(new ReadException(Charge.BUDGET_EXHAUSTED));
    }

    @Override
    public void postStop() {
      stall.end();
      charge.close();
    }
  }
}
