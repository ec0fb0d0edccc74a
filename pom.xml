<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.ringo</groupId>
    <artifactId>ringo-bom</artifactId>
    <version>0.4.0</version>
    <relativePath>bom</relativePath>
  </parent>

  <artifactId>ringo-parent</artifactId>
  <packaging>pom</packaging>

  <name>Ringo</name>
  <description>A distributed, replicating key-value store for immutable data</description>

  <modules>
    <module>bom</module>
    <module>core</module>
    <module>journal</module>
    <module>sharding</module>
    <module>http</module>
    <module>clients/java</module>
    <module>node</module>
    <module>clients/reader</module>
    <module>testkit</module>
  </modules>

  <properties>
    <maven.compiler.release>17</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.reporting.outputEncoding>UTF-8</project.reporting.outputEncoding>
    <!-- Makes jars reproducible. -->
    <project.build.outputTimestamp>2026-11-21T00:00:00Z</project.build.outputTimestamp>

    <akka-persistence-tck.version>2.6.21</akka-persistence-tck.version>
    <scala.version>2.13.18</scala.version>

    <!-- Versions of Akka are in bom/pom.xml. -->

    <!-- Agrona 2 requires an add-exports of a JDK internal on every command line. -->
    <agrona.version>1.23.1</agrona.version>
    <zstd-jni.version>1.6.0-1</zstd-jni.version>
    <microraft.version>0.9</microraft.version>
    <pcollections.version>4.0.2</pcollections.version>
    <netty.version>4.2.22.Final</netty.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <!-- The console's libraries in the browser. -->
    <htm.version>3.1.1</htm.version>
    <jszip.version>3.10.1</jszip.version>
    <marked.version>18.1.3</marked.version>
    <uplot.version>1.6.30</uplot.version>

    <jackson.version>2.22.4</jackson.version>
    <!-- The AWS SDK is built against these two versions. -->
    <httpclient.version>5.6.4</httpclient.version>
    <httpcore.version>5.4.3</httpcore.version>
    <opentelemetry.version>1.66.0</opentelemetry.version>
    <prometheus.version>1.10.0</prometheus.version>
    <logback.version>1.6.6</logback.version>
    <lz4.version>1.13.0</lz4.version>
    <picocli.version>4.7.7</picocli.version>
    <parquet.version>1.18.1</parquet.version>
    <parquet-floor.version>2.3</parquet-floor.version>
    <duckdb.version>2.0.0.1</duckdb.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <aws-sdk.version>2.59.7</aws-sdk.version>
    <caffeine.version>3.1.8</caffeine.version>
    <nimbus-jwt.version>10.10</nimbus-jwt.version>
    <nimbus-oidc.version>11.39</nimbus-oidc.version>
    <fastcsv.version>4.4.0</fastcsv.version>
    <tink.version>1.24.0</tink.version>
    <slf4j.version>2.0.20</slf4j.version>
    <typesafe-config.version>1.4.9</typesafe-config.version>

    <!-- Systems that the benchmarks compare with. -->
    <hazelcast.version>5.5.0</hazelcast.version>
    <ratis.version>3.1.2</ratis.version>
    <ycsb.version>0.17.0</ycsb.version>

    <archunit.version>1.5.0</archunit.version>
    <awaitility.version>4.3.0</awaitility.version>
    <assertj.version>3.27.7</assertj.version>
    <jazzer.version>0.30.0</jazzer.version>
    <!-- 1.10 prints a notice of its own into every test log. -->
    <jqwik.version>1.9.3</jqwik.version>
    <junit.version>5.14.4</junit.version>
    <scalatestplus-junit.version>3.2.16.0</scalatestplus-junit.version>

    <!-- The last releases of both that run on JDK 17. -->
    <error-prone.version>2.42.0</error-prone.version>
    <google-java-format.version>1.28.0</google-java-format.version>

    <jdeb.version>1.14</jdeb.version>
    <build-helper-maven-plugin.version>3.6.0</build-helper-maven-plugin.version>
    <exec-maven-plugin.version>3.5.1</exec-maven-plugin.version>
    <jib-maven-plugin.version>3.4.6</jib-maven-plugin.version>
    <jib-layer-filter.version>0.3.0</jib-layer-filter.version>
    <maven-assembly-plugin.version>3.7.1</maven-assembly-plugin.version>
    <maven-clean-plugin.version>3.5.0</maven-clean-plugin.version>
    <maven-compiler-plugin.version>3.16.0</maven-compiler-plugin.version>
    <maven-dependency-plugin.version>3.11.0</maven-dependency-plugin.version>
    <maven-enforcer-plugin.version>3.7.0</maven-enforcer-plugin.version>
    <maven-install-plugin.version>3.2.0</maven-install-plugin.version>
    <maven-jar-plugin.version>3.5.1</maven-jar-plugin.version>
    <maven-resources-plugin.version>3.5.0</maven-resources-plugin.version>
    <maven-shade-plugin.version>3.6.2</maven-shade-plugin.version>
    <maven-site-plugin.version>3.21.0</maven-site-plugin.version>
    <maven-surefire-plugin.version>3.6.1</maven-surefire-plugin.version>
    <spotless-maven-plugin.version>3.11.0</spotless-maven-plugin.version>

    <!-- Options for newer JDKs, set by the profiles below. -->
    <lint.jdk/>
    <test.jdk/>

    <!-- Makes skipTests apply to Failsafe too. -->
    <skipTests>false</skipTests>
    <skipITs>${skipTests}</skipITs>

    <!-- `mvn verify` runs the tests without a tag. The profiles "system" and "nightly" run those with their tag instead. -->
    <test.groups/>
    <test.excludedGroups>system,nightly</test.excludedGroups>
    <it.groups/>
    <it.excludedGroups>system,nightly</it.excludedGroups>

    <!-- The system tests start nodes as users do. For the few nodes of the others, the launcher's CDS archive would cost
         more time than it saves. -->
    <test.launcher/>

    <!-- JUnit listeners and extensions for all modules: timing (scripts/test-times), poll intervals and strict mode. -->
    <test.extensions>${maven.multiModuleProjectDirectory}/core/target/test-extensions</test.extensions>

    <!-- JVMs that run a module's tests at the same time. -->
    <test.forks>2</test.forks>

    <!-- Options for a module whose tests use the flight recorder. -->
    <test.recorder/>

    <!-- On two cores the common pool has no parallelism, and CompletableFuture then starts a thread for each callback. -->
    <!-- Compile early and with C1 only: most tests finish before C2 would pay off. -->
    <test.compiler>-XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=192m -XX:CompileThresholdScaling=0.1 -XX:+UseSerialGC</test.compiler>
    <test.argLine>-Djava.util.concurrent.ForkJoinPool.common.parallelism=2 ${test.compiler} ${test.recorder} ${test.jdk}</test.argLine>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.scala-lang</groupId>
        <artifactId>scala-library</artifactId>
        <version>${scala.version}</version>
      </dependency>
      <dependency>
        <groupId>org.scala-lang</groupId>
        <artifactId>scala-reflect</artifactId>
        <version>${scala.version}</version>
      </dependency>
      <dependency>
        <groupId>com.typesafe</groupId>
        <artifactId>config</artifactId>
        <version>${typesafe-config.version}</version>
      </dependency>

      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.apache.httpcomponents.core5</groupId>
        <artifactId>httpcore5</artifactId>
        <version>${httpcore.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.httpcomponents.client5</groupId>
        <artifactId>httpclient5</artifactId>
        <version>${httpclient.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>${opentelemetry.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-bom</artifactId>
        <version>${prometheus.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.mvnpm</groupId>
        <artifactId>htm</artifactId>
        <version>${htm.version}</version>
      </dependency>
      <dependency>
        <groupId>org.webjars</groupId>
        <artifactId>jszip</artifactId>
        <version>${jszip.version}</version>
      </dependency>
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>marked</artifactId>
        <version>${marked.version}</version>
      </dependency>
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>uplot</artifactId>
        <version>${uplot.version}</version>
      </dependency>
      <dependency>
        <groupId>at.yawk.lz4</groupId>
        <artifactId>lz4-java</artifactId>
        <version>${lz4.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.luben</groupId>
        <artifactId>zstd-jni</artifactId>
        <version>${zstd-jni.version}</version>
      </dependency>
      <dependency>
        <groupId>org.agrona</groupId>
        <artifactId>agrona</artifactId>
        <version>${agrona.version}</version>
      </dependency>
      <dependency>
        <groupId>io.microraft</groupId>
        <artifactId>microraft</artifactId>
        <version>${microraft.version}</version>
      </dependency>
      <dependency>
        <groupId>org.pcollections</groupId>
        <artifactId>pcollections</artifactId>
        <version>${pcollections.version}</version>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bc-jdk18on-bom</artifactId>
        <version>${bouncycastle.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>bom</artifactId>
        <version>${aws-sdk.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>de.siegmar</groupId>
        <artifactId>fastcsv</artifactId>
        <version>${fastcsv.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.crypto.tink</groupId>
        <artifactId>tink</artifactId>
        <version>${tink.version}</version>
        <exclusions>
          <!-- Only needed for keysets, which Ringo does not use. -->
          <exclusion>
            <groupId>com.google.protobuf</groupId>
            <artifactId>protobuf-java</artifactId>
          </exclusion>
          <exclusion>
            <groupId>com.google.code.gson</groupId>
            <artifactId>gson</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>blue.strategic.parquet</groupId>
        <artifactId>parquet-floor</artifactId>
        <version>${parquet-floor.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.parquet</groupId>
        <artifactId>parquet-column</artifactId>
        <version>${parquet.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.parquet</groupId>
        <artifactId>parquet-common</artifactId>
        <version>${parquet.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.parquet</groupId>
        <artifactId>parquet-hadoop</artifactId>
        <version>${parquet.version}</version>
      </dependency>
      <dependency>
        <groupId>org.duckdb</groupId>
        <artifactId>duckdb_jdbc</artifactId>
        <version>${duckdb.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.ben-manes.caffeine</groupId>
        <artifactId>caffeine</artifactId>
        <version>${caffeine.version}</version>
      </dependency>
      <dependency>
        <groupId>com.nimbusds</groupId>
        <artifactId>nimbus-jose-jwt</artifactId>
        <version>${nimbus-jwt.version}</version>
      </dependency>
      <dependency>
        <groupId>com.nimbusds</groupId>
        <artifactId>oauth2-oidc-sdk</artifactId>
        <version>${nimbus-oidc.version}</version>
        <!-- Akka brings another version. -->
        <exclusions>
          <exclusion>
            <groupId>org.ow2.asm</groupId>
            <artifactId>asm</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <!-- Caffeine and Tink ask for different versions. -->
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${error-prone.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-core</artifactId>
        <version>${logback.version}</version>
      </dependency>

      <dependency>
        <groupId>com.hazelcast</groupId>
        <artifactId>hazelcast</artifactId>
        <version>${hazelcast.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-client</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-grpc</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-metrics-default</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-server</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <groupId>site.ycsb</groupId>
        <artifactId>core</artifactId>
        <version>${ycsb.version}</version>
        <exclusions>
          <!-- Jackson 1, only for its exporters of JSON. -->
          <exclusion>
            <groupId>org.codehaus.jackson</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>

      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>net.jqwik</groupId>
        <artifactId>jqwik</artifactId>
        <version>${jqwik.version}</version>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit-junit5</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.awaitility</groupId>
        <artifactId>awaitility</artifactId>
        <version>${awaitility.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>${maven-clean-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>${maven-resources-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>${maven-jar-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>${maven-install-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-site-plugin</artifactId>
          <version>${maven-site-plugin.version}</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>${maven-compiler-plugin.version}</version>
          <configuration>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <compilerArgs>
              <arg>-Xlint:all${lint.jdk}</arg>
              <arg>-Werror</arg>
            </compilerArgs>
            <proc>none</proc>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>${maven-surefire-plugin.version}</version>
          <configuration>
            <argLine>${test.argLine}</argLine>
            <forkCount>${test.forks}</forkCount>
            <groups>${test.groups}</groups>
            <excludedGroups>${test.excludedGroups}</excludedGroups>
            <additionalClasspathElements>${test.extensions}</additionalClasspathElements>
            <runOrder>alphabetical</runOrder>
            <systemPropertyVariables>
              <jqwik.database>${project.build.directory}/jqwik-database-${surefire.forkNumber}</jqwik.database>
              <junit.jupiter.extensions.autodetection.enabled>true</junit.jupiter.extensions.autodetection.enabled>
              <logback.configurationFile>ringo-logback.xml</logback.configurationFile>
              <!-- Without it, each reply of the JDK's HTTP server waits 40 ms for an acknowledgement. -->
              <sun.net.httpserver.nodelay>true</sun.net.httpserver.nodelay>
            </systemPropertyVariables>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${maven-surefire-plugin.version}</version>
          <configuration>
            <argLine>${test.argLine}</argLine>
            <!-- Three clusters of five nodes overload two cores, so that nodes miss their heartbeats. -->
            <forkCount>2</forkCount>
            <groups>${it.groups}</groups>
            <excludedGroups>${it.excludedGroups}</excludedGroups>
            <additionalClasspathElements>${test.extensions}</additionalClasspathElements>
            <!-- So the longest classes do not come last, and the JVMs end at nearly the same time. -->
            <runOrder>reversealphabetical</runOrder>
            <systemPropertyVariables>
              <!-- Maven drops a value that consists only of this expression. -->
              <ringo.test.fork>0${surefire.forkNumber}</ringo.test.fork>
              <junit.jupiter.extensions.autodetection.enabled>true</junit.jupiter.extensions.autodetection.enabled>
              <logback.configurationFile>ringo-logback.xml</logback.configurationFile>
              <ringo.test.launcher>${test.launcher}</ringo.test.launcher>
            </systemPropertyVariables>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>${maven-dependency-plugin.version}</version>
          <executions>
            <execution>
              <!-- Each module declares the libraries that it uses: scripts/check-code. -->
              <id>declared</id>
              <configuration>
                <failOnWarning>true</failOnWarning>
                <ignoreAllNonTestScoped>true</ignoreAllNonTestScoped>
                <ignoredUnusedDeclaredDependencies>*</ignoredUnusedDeclaredDependencies>
                <ignoredUsedUndeclaredDependencies>
                  <!-- Netty 4.1, which applications may have, lacks this artifact. -->
                  <ignored>io.netty:netty-codec-base</ignored>
                  <!-- Parts of declared frameworks. -->
                  <ignored>org.apache.ratis</ignored>
                  <ignored>software.amazon.awssdk</ignored>
                  <ignored>org.apache.spark</ignored>
                  <ignored>com.typesafe.akka:akka-testkit_*</ignored>
                  <ignored>junit</ignored>
                  <ignored>org.junit.*</ignored>
                  <ignored>org.opentest4j</ignored>
                  <ignored>org.scalatest</ignored>
                  <ignored>net.jqwik</ignored>
                  <ignored>com.tngtech.archunit</ignored>
                </ignoredUsedUndeclaredDependencies>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>${spotless-maven-plugin.version}</version>
          <configuration>
            <java>
              <includes>
                <include>src/*/java/**/*.java</include>
              </includes>
              <googleJavaFormat>
                <version>${google-java-format.version}</version>
              </googleJavaFormat>
              <removeUnusedImports/>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>${maven-enforcer-plugin.version}</version>
        <executions>
          <execution>
            <id>enforce-tools-and-versions</id>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>3.8</version>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>17</version>
                </requireJavaVersion>
                <dependencyConvergence/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Not bound to a phase: scripts/check-format. -->
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Opt-in, because Spark is a large download. The profile "peers" in testkit/pom.xml does the same for benchmarks. -->
      <id>spark</id>
      <modules>
        <module>clients/spark</module>
      </modules>
    </profile>
    <profile>
      <!-- A release has all modules. The rest of this profile is in bom/pom.xml. -->
      <id>release</id>
      <modules>
        <module>clients/spark</module>
      </modules>
    </profile>
    <profile>
      <!-- Compiles with Error Prone, beside the other classes as it takes four times as long: scripts/check-code. -->
      <id>error-prone</id>
      <build>
        <directory>${project.basedir}/target/error-prone</directory>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <!-- Messages and events carry bytes; nobody compares them. -->
                  <arg>-Xplugin:ErrorProne -Xep:ArrayRecordComponent:OFF</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${error-prone.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <profile>
      <id>system</id>
      <properties>
        <test.groups>system</test.groups>
        <test.excludedGroups>nightly</test.excludedGroups>
        <test.launcher>${maven.multiModuleProjectDirectory}/ringo</test.launcher>
        <it.groups>system</it.groups>
        <it.excludedGroups>nightly</it.excludedGroups>
      </properties>
    </profile>
    <profile>
      <id>nightly</id>
      <properties>
        <test.groups>nightly</test.groups>
        <test.excludedGroups/>
        <test.launcher>${maven.multiModuleProjectDirectory}/ringo</test.launcher>
        <it.groups>nightly</it.groups>
        <it.excludedGroups/>
      </properties>
    </profile>
    <profile>
      <!-- A test that is named runs alone, whichever module and command it belongs to. -->
      <id>one-test</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <test.groups/>
        <test.excludedGroups/>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
        <it.test>None</it.test>
      </properties>
    </profile>
    <profile>
      <id>one-system-test</id>
      <activation>
        <property>
          <name>it.test</name>
        </property>
      </activation>
      <properties>
        <it.groups/>
        <it.excludedGroups/>
        <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
        <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
        <test>None</test>
        <test.launcher>${maven.multiModuleProjectDirectory}/ringo</test.launcher>
      </properties>
    </profile>
    <profile>
      <id>jdk-21-and-later</id>
      <activation>
        <jdk>[21,)</jdk>
      </activation>
      <properties>
        <!-- Every actor's constructor triggers this lint, and JDK 17 rejects the option that disables it. -->
        <lint.jdk>,-this-escape</lint.jdk>
      </properties>
    </profile>
    <profile>
      <id>jdk-24-and-later</id>
      <activation>
        <jdk>[24,)</jdk>
      </activation>
      <properties>
        <!-- Akka and Agrona use Unsafe. -->
        <test.jdk>--sun-misc-unsafe-memory-access=allow</test.jdk>
      </properties>
    </profile>
    <profile>
      <id>jdk-25-and-later</id>
      <activation>
        <jdk>[25,)</jdk>
      </activation>
      <properties>
        <!-- google-java-format runs on JDK 17 or on JDK 25, no release on both. -->
        <spotless.check.skip>true</spotless.check.skip>
      </properties>
    </profile>
  </profiles>
</project>
