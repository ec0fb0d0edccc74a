package dev.ringo.http.exchange;

import akka.stream.StreamTcpException;

/**
 * A stage that closes a charge when its reply ends, and aborts the reply if the charge is reclaimed
 * while the client does not read.
 */
public final class ChargedReply<T> extends FlowStage<T, T> {

  private final Charge charge;

  public ChargedReply(Charge charge) {
    this.charge = charge;
  }

  @Override
  protected FlowLogic logic() {
    return new Logic();
  }

  private final class Logic extends FlowLogic {

    private final Charge.Stall stall = charge.reclaimable(inStage(this::abort));

    @Override
    public void onPush() {
      stall.begin();
      push(out, grab(in));
    }

    @Override
    public void onPull() {
      stall.end();
      pull(in);
    }

    private void abort() {
      failStage(
          new StreamTcpException(
              "the client stopped reading, and other requests need the reply's memory"));
    }

    @Override
    public void postStop() {
      stall.end();
      charge.close();
    }
  }
}
