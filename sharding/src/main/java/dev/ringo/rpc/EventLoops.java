package dev.ringo.rpc;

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
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.WeakHashMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The executor of a dispatcher whose actors run on the threads that read and write the connections
 * to other members. So a message is handled on the thread that received it, and no other thread has
 * to wake up. The actors of this dispatcher must never block.
 */
public final class EventLoops extends ExecutorServiceConfigurator {

  /**
   * The threads of each actor system that has this executor. They refer to their system, so a
   * strong reference would keep it on the heap after its termination.
   */
  private static final Map<ActorSystem.Settings, WeakReference<EventLoopGroup>> GROUPS =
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
      // One processor is left for the journal, Akka's remoting, the JIT compiler and the garbage
      // collector.
      int processors = Math.max(1, Runtime.getRuntime().availableProcessors() - 1);
      Group group = new Group(TransportSettings.threads(system.config(), processors), threads);
      GROUPS.put(system, new WeakReference<>(group));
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
    synchronized (GROUPS) {
      EventLoopGroup group =
          Optional.ofNullable(GROUPS.get(system.settings()))
              .map(WeakReference::get)
              .orElseGet(() -> startFor(typed));
      GROUPS.put(system.settings(), new WeakReference<>(group));
      return group;
    }
  }

  @SuppressWarnings("FutureReturnValueIgnored")
  private static EventLoopGroup startFor(akka.actor.typed.ActorSystem<?> system) {
    int count = TransportSettings.threads(system.settings().config(), 1);
    EventLoopGroup threads = start(count, "ringo-transport");
    system.getWhenTerminated().thenRun(() -> threads.shutdownGracefully(0, 1, TimeUnit.SECONDS));
    return threads;
  }

  /**
   * Uses a deprecated Netty class, because its successor is not in Netty 4.1, which Spring Boot 3
   * depends on.
   */
  @SuppressWarnings("deprecation")
  static EventLoopGroup start(int count, String name) {
    return new NioEventLoopGroup(count, new DefaultThreadFactory(name, true));
  }

  @SuppressWarnings("deprecation")
  private static final class Group extends NioEventLoopGroup {

    private final ThreadLocal<Tasks> own = ThreadLocal.withInitial(this::tasksOfThisThread);

    private Group(int count, ThreadFactory threads) {
      super(count, threads);
    }

    /** Returns null for a thread outside this group. */
    private Tasks tasksOfThisThread() {
      for (EventExecutor loop : this) {
        if (loop.inEventLoop()) {
          return new Tasks(loop);
        }
      }
      return null;
    }

    /** Runs a task on the calling thread if it is in this group, otherwise on any of the group. */
    @Override
    public void execute(Runnable task) {
      Tasks tasks = own.get();
      if (tasks == null) {
        super.execute(() -> own.get().add(task));
      } else {
        tasks.add(task);
      }
    }

    /** Closes the connections first; that needs tasks which Netty's own method would refuse. */
    @Override
    @SuppressWarnings("FutureReturnValueIgnored")
    public void shutdown() {
      shutdownGracefully(0, 1, TimeUnit.SECONDS);
    }
  }

  /**
   * The actors' tasks on one thread. They alternate in time slices with Netty's work, so the
   * messages of a slice are flushed together, and busy actors do not keep connections from being
   * read.
   */
  private static final class Tasks implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(EventLoops.class);
    private static final long TIME_SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final EventExecutor loop;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private boolean isScheduled;

    Tasks(EventExecutor loop) {
      this.loop = loop;
    }

    void add(Runnable task) {
      waiting.add(task);
      if (!isScheduled) {
        isScheduled = true;
        loop.execute(this);
      }
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored")
    public void run() {
      long startNanos = System.nanoTime();
      try {
        do {
          waiting.remove().run();
        } while (!waiting.isEmpty() && System.nanoTime() - startNanos < TIME_SLICE_NANOS);
      } catch (StackOverflowError e) {
        // A request may be the cause, and must not be able to crash one node after the other.
        LOG.error("A task failed", e);
      } catch (VirtualMachineError | LinkageError fatal) {
        // Akka terminates the actor system. Netty would only log the error, and an actor would
        // continue from a half-done step.
        Thread thread = Thread.currentThread();
        thread.getUncaughtExceptionHandler().uncaughtException(thread, fatal);
      } catch (RuntimeException | Error e) {
        LOG.error("A task failed", e);
      } finally {
        isScheduled = !waiting.isEmpty();
        if (isScheduled) {
          // Netty reads before a scheduled task, but runs other tasks for up to a second.
          loop.schedule(this, 0, TimeUnit.NANOSECONDS);
        }
      }
    }
  }
}
