package dev.ringo.strict;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.launcher.EngineFilter;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

final class StrictModeTest {

  private static final String FIXTURES = "ringo.test.strict-fixtures";

  @Test
  void aFailedAssumptionFailsInStrictMode() {
    for (Class<?> fixture : List.of(SkippedMethod.class, SkippedClass.class)) {
      assertThat(run(fixture, true).getFailures())
          .singleElement()
          .satisfies(failure -> assertThat(failure.getException()).hasMessageContaining("no root"));
    }
  }

  @Test
  void aFailedAssumptionSkipsOtherwise() {
    assertThat(run(SkippedMethod.class, false).getTestsAbortedCount()).isOne();
    assertThat(run(SkippedClass.class, false).getContainersAbortedCount()).isOne();
  }

  private static TestExecutionSummary run(Class<?> fixture, boolean strict) {
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    LauncherFactory.create(
            LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false).build())
        .execute(
            LauncherDiscoveryRequestBuilder.request()
                .selectors(selectClass(fixture))
                .filters(EngineFilter.includeEngines("junit-jupiter"))
                .configurationParameter("junit.jupiter.extensions.autodetection.enabled", "true")
                .configurationParameter(StrictMode.PARAMETER, Boolean.toString(strict))
                .configurationParameter(FIXTURES, "true")
                .build(),
            listener);
    return listener.getSummary();
  }

  /** Keeps the fixtures from running when a class path scan finds them. */
  static boolean isFixtureRun(ExtensionContext context) {
    return context.getConfigurationParameter(FIXTURES).isPresent();
  }

  @EnabledIf("dev.ringo.strict.StrictModeTest#isFixtureRun")
  static final class SkippedMethod {

    @Test
    void needsRoot() {
      assumeTrue(false, "no root");
    }
  }

  @EnabledIf("dev.ringo.strict.StrictModeTest#isFixtureRun")
  static final class SkippedClass {

    @BeforeAll
    static void needsRoot() {
      assumeTrue(false, "no root");
    }

    @Test
    void neverRuns() {}
  }
}
