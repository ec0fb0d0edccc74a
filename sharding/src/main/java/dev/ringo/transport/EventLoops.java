package dev.ringo.transport;

import akka.actor.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import com.typesafe.config.Config;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/**
 * The executor of a dispatcher whose actors run on the threads that read and write the connections
 * to other members. So a message is handled on the thread that received it, and no other thread has
 * to wake up. The actors of this dispatcher must never block.
 */
public final class EventLoops extends ExecutorServiceConfigurator {

  /** The threads of each actor system that has this executor. */
  private static final Map<ActorSystem.Settings, EventLoopGroup> GROUPS =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final ActorSystem.Settings system;

  /** Called by Akka. */
  public EventLoops(Config config, DispatcherPrerequisites prerequisites) {
    super(config, prerequisites);
    this.system = prerequisites.settings();
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
    return () -> {
      int processors = Runtime.getRuntime().availableProcessors();
      Group group = new Group(TransportSettings.threads(system.config(), processors), threads);
      GROUPS.put(system, group);
      return group;
    };
  }

  /**
   * Returns the threads that read and write an actor system's connections, until it terminates. Its
   * actors run on them, too, if they use this executor.
   */
  public static EventLoopGroup of(akka.actor.typed.ActorSystem<?> typed) {
    ActorSystem system = Adapter.toClassic(typed);
    // Akka starts the threads with the first task.
    system.dispatcher().execute(() -> {});
    return GROUPS.computeIfAbsent(system.settings(), settings -> startFor(typed));
  }

  @SuppressWarnings("FutureReturnValueIgnored")
  private static EventLoopGroup startFor(akka.actor.typed.ActorSystem<?> system) {
    int count = TransportSettings.threads(system.settings().config(), 1);
    EventLoopGroup threads = start(count, "ringo-transport");
    system.getWhenTerminated().thenRun(() -> threads.shutdownGracefully(0, 1, TimeUnit.SECONDS));
    return threads;
  }

  /**
   * Starts threads with a deprecated class of Netty, because its successor is missing in Netty 4.1,
   * which Spring Boot 3 brings.
   */
  @SuppressWarnings("deprecation")
  static EventLoopGroup start(int count, String name) {
    return new NioEventLoopGroup(count, new DefaultThreadFactory(name, true));
  }

  @SuppressWarnings("deprecation")
  private static final class Group extends NioEventLoopGroup {

    private Group(int count, ThreadFactory threads) {
      super(count, threads);
    }

    /** Runs a task on the calling thread if it is in this group, otherwise on any of the group. */
    @Override
    public void execute(Runnable task) {
      Runnable guarded = () -> reportingFatalErrors(task);
      for (EventExecutor loop : this) {
        if (loop.inEventLoop()) {
          loop.execute(guarded);
          return;
        }
      }
      super.execute(guarded);
    }

    /**
     * Lets Akka end the actor system after a fatal error. Netty would only log it, and an actor
     * would go on from a half-done step.
     */
    private static void reportingFatalErrors(Runnable task) {
      try {
        task.run();
      } catch (StackOverflowError e) {
        // A request may be the cause, and must not be able to end one node after the other.
        throw e;
      } catch (VirtualMachineError | LinkageError fatal) {
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, fatal);
      }
    }

    /** Closes the connections first; that needs tasks which Netty's own method would refuse. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored")
    public void shutdown() {
      shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }
}
