package dev.ringo.maintenance.repair;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.Adapter;
import dev.ringo.replica.LocalReplicaInventory;
import dev.ringo.replica.store.StoreHealth;
import dev.ringo.ring.NodeId;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.function.Supplier;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The JMX bean for the report of {@link StoreHealth}. */
public record StoreBean(Supplier<StoreHealth.Report> report, Supplier<List<String>> blocked)
    implements StoreMXBean {

  private static final Logger LOG = LoggerFactory.getLogger(StoreBean.class);

  /** Registers the bean of a node until its actor system terminates. */
  static void register(ActorSystem<?> system, NodeId node, LocalReplicaInventory replicas) {
    StoreHealth health = replicas.health();
    MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    try {
      ObjectName name = new ObjectName("dev.ringo:type=Store,node=" + node);
      StoreBean bean =
          new StoreBean(
              () -> health.report(replicas), () -> StoreHealth.blocked(replicas.damaged()));
      server.registerMBean(bean, name);
      Adapter.toClassic(system).registerOnTermination(() -> unregister(server, name));
    } catch (JMException e) {
      LOG.warn("Could not register the node's metrics with JMX: {}", e.toString());
    }
  }

  private static void unregister(MBeanServer server, ObjectName name) {
    try {
      server.unregisterMBean(name);
    } catch (JMException e) {
      LOG.debug("{} was not registered any more", name);
    }
  }

  @Override
  public String getDiskError() {
    return report.get().diskError().orElse("");
  }

  @Override
  public long getFreeBytes() {
    return report.get().freeBytes();
  }

  @Override
  public long getTotalBytes() {
    return report.get().totalBytes();
  }

  @Override
  public long getRepaired() {
    return report.get().repaired();
  }

  @Override
  public long getDamaged() {
    return report.get().damaged();
  }

  @Override
  public List<String> getBlocked() {
    return blocked.get();
  }

  @Override
  public long getDiffering() {
    return report.get().differing();
  }
}
