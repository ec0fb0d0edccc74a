package dev.ringo.testkit;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.io.PrintStream;

/** The dependencies between the packages of all modules. */
@ArchTag("system")
@AnalyzeClasses(packages = "dev.ringo", importOptions = ImportOption.DoNotIncludeTests.class)
final class PackagesTest {

  @ArchTest
  static final ArchRule packagesHaveNoCycles =
      slices().matching("dev.ringo.(**)").should().beFreeOfCycles();

  /** Several processes share the output of {@code start-nodes}, and printf writes word by word. */
  @ArchTest
  static final ArchRule nodesPrintWholeLines =
      noClasses()
          .that()
          .resideInAnyPackage("dev.ringo.node.server..")
          .should()
          .callMethod(PrintStream.class, "printf", String.class, Object[].class);
}
