package dev.ringo.http.gateway.data;

import akka.util.ByteString;
import dev.ringo.http.exchange.ByteBudget;
import dev.ringo.http.exchange.Charge;
import dev.ringo.http.exchange.FlowStage;
import dev.ringo.client.ReadException;
import java.time.Duration;

/**
 * A stage that charges the changes of a watch to the budget for replies until the client has taken
 * them, which a timer checks. A client that keeps up is charged for the last change, a slower one
 * for all changes since it fell behind. Fails with {@link Charge#NO_ROOM}.
 */
final class ChargedChanges extends FlowStage<ByteString, ByteString> {

  /** Number of copies of a change in memory: as received, as text, and in pieces. */
  private static final int TIMES_ONE_CHANGE = 3;

  private static final Duration LOOK = Duration.ofMillis(200);

  private final ByteBudget replies;
  private final long most;

  ChargedChanges(ByteBudget replies, long most) {
    this.replies = replies;
    this.most = most;
  }

  @Override
  protected FlowLogic logic() {
    return new Logic();
  }

  private final class Logic extends FlowLogic {

    private final Charge charge = Charge.ofWatch(replies, most);
    private boolean isMoving;
    private boolean keepsUp = true;

    @Override
    public void onPush() {
      ByteString change = grab(in);
      isMoving = true;
      if (!isTimerActive(LOOK)) {
        scheduleWithFixedDelay(LOOK, LOOK, LOOK);
      }
      long bytes = (long) TIMES_ONE_CHANGE * change.size();
      if (keepsUp ? charge.hold(bytes) : charge.add(bytes)) {
        push(out, change);
      } else {
        failStage(new ReadException(Charge.NO_ROOM));
      }
    }

    @Override
    public void onTimer(Object look) {
      keepsUp = hasBeenPulled(in);
      if (keepsUp) {
        charge.hold(0);
        cancelTimer(look);
      } else if (!isMoving && !charge.hold(most)) {
        failStage(new ReadException(Charge.NO_ROOM));
      }
      isMoving = false;
    }

    @Override
    public void postStop() {
      charge.close();
    }
  }
}
