package dev.ringo.http.exchange;

import akka.stream.StreamTcpException;

/**
 * A stage that closes a charge when its reply ends, and aborts the reply if the charge is reclaimed
 * while the client does not read.
 */
public final class ChargedReply<T> extends FlowStage<T, T> {

  private final Charge charge;
  private final long bytes;

  /** Creates a stage that adds bytes to the charge when it starts. */
  public ChargedReply(Charge charge, long bytes) {
    this.charge = charge;
    this.bytes = bytes;
  }

  @Override
  protected FlowLogic logic() {
    return new Logic();
  }

  private final class Logic extends FlowLogic {

    private final Charge.Stall stall = charge.reclaimable(inStage(this::abort));

    @Override
    public void preStart() {
      if (!charge.overdraw(bytes)) {
        abort();
      }
    }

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
      failStage(new StreamTcpException("other requests need the reply's memory"));
    }

    @Override
    public void postStop() {
      stall.end();
      charge.close();
    }
  }
}
