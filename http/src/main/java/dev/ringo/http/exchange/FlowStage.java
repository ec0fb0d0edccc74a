package dev.ringo.http.exchange;

import akka.Done;
import akka.stream.Attributes;
import akka.stream.FlowShape;
import akka.stream.Inlet;
import akka.stream.Outlet;
import akka.stream.stage.AsyncCallback;
import akka.stream.stage.GraphStage;
import akka.stream.stage.GraphStageLogic;
import akka.stream.stage.InHandler;
import akka.stream.stage.OutHandler;
import akka.stream.stage.TimerGraphStageLogic;

/** A stage of a stream, with one inlet and one outlet. */
public abstract class FlowStage<I, O> extends GraphStage<FlowShape<I, O>> {

  protected final Inlet<I> in = Inlet.create("in");
  protected final Outlet<O> out = Outlet.create("out");
  private final FlowShape<I, O> shape = FlowShape.of(in, out);

  /** Creates the logic for one run of the stream. */
  protected abstract FlowLogic logic();

  @Override
  public final FlowShape<I, O> shape() {
    return shape;
  }

  @Override
  public final GraphStageLogic createLogic(Attributes attributes) {
    FlowLogic logic = logic();
    logic.setHandlers(in, out, logic);
    return logic;
  }

  /** Handles both the inlet and the outlet. Propagates demand upstream by default. */
  protected abstract class FlowLogic extends TimerGraphStageLogic implements InHandler, OutHandler {

    protected FlowLogic() {
      super(shape);
    }

    /** Returns a task that any thread may run to have an action run in this stage. */
    protected final Runnable inStage(Runnable action) {
      AsyncCallback<Done> callback = createAsyncCallback(done -> action.run());
      return () -> callback.invoke(Done.getInstance());
    }

    @Override
    public void onPull() {
      pull(in);
    }
  }
}
