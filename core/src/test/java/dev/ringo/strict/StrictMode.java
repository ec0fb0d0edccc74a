package dev.ringo.strict;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * Fails a test whose assumption does not hold, so that CI cannot skip tests unnoticed. It is
 * registered in all modules, and enabled by {@code RINGO_TEST_STRICT=true} in the environment or by
 * the JUnit configuration parameter {@value #PARAMETER}.
 */
public final class StrictMode implements AfterEachCallback, AfterAllCallback {

  static final String PARAMETER = "ringo.test.strict";

  @Override
  public void afterEach(ExtensionContext context) {
    failIfAborted(context);
  }

  @Override
  public void afterAll(ExtensionContext context) {
    failIfAborted(context);
  }

  private static void failIfAborted(ExtensionContext context) {
    String strict =
        context.getConfigurationParameter(PARAMETER).orElse(System.getenv("RINGO_TEST_STRICT"));
    if ("true".equals(strict)
        && context.getExecutionException().orElse(null) instanceof TestAbortedException aborted) {
      throw new AssertionError("RINGO_TEST_STRICT forbids skipping: " + aborted.getMessage());
    }
  }
}
