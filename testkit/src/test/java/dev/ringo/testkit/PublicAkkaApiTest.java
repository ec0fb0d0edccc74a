package dev.ringo.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import scala.jdk.javaapi.CollectionConverters;
import scala.reflect.internal.Symbols.Symbol;
import scala.reflect.runtime.JavaMirrors.JavaMirror;
import scala.reflect.runtime.JavaUniverse;

/**
 * Main code uses only Akka's public API. Scala's {@code private[akka]} is public in bytecode, so
 * this test reads the Scala signatures.
 */
@AnalyzeClasses(packages = "dev.ringo", importOptions = ImportOption.DoNotIncludeTests.class)
@ArchTag("system")
@Tag("system")
final class PublicAkkaApiTest {

  private static final JavaUniverse SCALA = new JavaUniverse();

  @SuppressWarnings("deprecation") // runtimeMirror has no other return type in Java.
  private static final JavaMirror MIRROR =
      SCALA.runtimeMirror(PublicAkkaApiTest.class.getClassLoader());

  /** A literal that names a system actor or, for reflection, an Akka class or a Scala object. */
  private static final Pattern INTERNAL_NAME =
      Pattern.compile("\"/system/\\w|forName\\(\\s*\"akka\\.|\"akka\\.[\\w.]*\\w\\$|\"MODULE\\$\"");

  /** The exceptions are explained in {@code docs/design/code.md#only-the-public-api}. */
  @ArchTest
  static void onlyTheRecordedExceptionsUseInternals(JavaClasses classes) {
    Map<String, List<String>> uses = new TreeMap<>();
    for (JavaClass type : classes) {
      List<String> internals = internalsUsedBy(type);
      if (!internals.isEmpty()) {
        uses.put(type.getSimpleName(), internals);
      }
    }
    assertThat(uses).containsOnlyKeys("UnreachableLinks", "Blackhole");
    assertThat(uses.get("UnreachableLinks"))
        .contains("akka.cluster.Reachability", "akka.cluster.Cluster.readView()");
  }

  @Test
  void onlyTheRecordedExceptionNamesInternalsInStrings() throws IOException {
    List<String> found = new ArrayList<>();
    for (String module : List.of("journal", "sharding", "http", "node", "testkit")) {
      try (Stream<Path> files = Files.walk(Path.of("..", module, "src/main/java"))) {
        for (Path file : files.filter(Files::isRegularFile).toList()) {
          if (INTERNAL_NAME.matcher(Files.readString(file)).find()) {
            found.add(file.getFileName().toString());
          }
        }
      }
    }
    assertThat(found).containsExactly("RemotingShutdownTimeout.java");
  }

  private static List<String> internalsUsedBy(JavaClass type) {
    Stream<String> types =
        type.getDirectDependenciesFromSelf().stream()
            .map(Dependency::getTargetClass)
            .distinct()
            .filter(target -> isAkka(target) && isInternal(target))
            .map(JavaClass::getName);
    Stream<String> members =
        type.getCodeUnitAccessesFromSelf().stream()
            .map(access -> access.getTarget())
            .filter(
                target ->
                    isInternal(
                        target.getOwner(), target.getName(), target.getRawParameterTypes().size()))
            .map(target -> target.getFullName());
    return Stream.concat(types, members).distinct().toList();
  }

  private static boolean isAkka(JavaClass type) {
    return type.getName().startsWith("akka.");
  }

  private static boolean isInternal(JavaClass type) {
    return type.getName().matches(".*\\.(impl|internal)\\..*")
        || CollectionConverters.asJava(MIRROR.classToScala(type.reflect()).ownerChain()).stream()
            .anyMatch(PublicAkkaApiTest::isInternal);
  }

  /** Whether a method, declared by Akka or inherited from it, has only internal overloads. */
  private static boolean isInternal(JavaClass owner, String method, int arity) {
    if (!isAkka(owner)) {
      return !method.equals("<init>")
          && owner.getRawSuperclass().filter(base -> isInternal(base, method, arity)).isPresent();
    }
    Symbol member = MIRROR.classToScala(owner.reflect()).info().member(SCALA.newTermName(method));
    List<Symbol> overloads =
        CollectionConverters.asJava(member.alternatives()).stream()
            .filter(overload -> overload.isMethod() && !overload.isPrivate())
            .filter(overload -> arity(overload) == arity)
            .toList();
    return !overloads.isEmpty() && overloads.stream().allMatch(PublicAkkaApiTest::isInternal);
  }

  private static boolean isInternal(Symbol symbol) {
    return !symbol.hasPackageFlag()
        && (symbol.initialize().isPrivate()
            || (symbol.hasAccessBoundary() && !symbol.isProtected())
            || symbol.annotations().mkString().contains("akka.annotation.Internal"));
  }

  private static int arity(Symbol method) {
    return CollectionConverters.asJava(method.paramss()).stream()
        .mapToInt(parameters -> parameters.size())
        .sum();
  }
}
