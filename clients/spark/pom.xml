<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.ringo</groupId>
    <artifactId>ringo-parent</artifactId>
    <version>0.4.0</version>
    <relativePath>../..</relativePath>
  </parent>

  <artifactId>ringo-spark</artifactId>
  <name>Ringo for Spark</name>
  <description>A data source of Apache Spark that reads domains from the files of nodes and from backups</description>

  <properties>
    <spark.version>3.5.10</spark.version>
    <!-- Those of Spark, which brings its own. -->
    <jackson.version>2.15.2</jackson.version>
    <netty.version>4.1.96.Final</netty.version>
    <scala.version>2.12.18</scala.version>
    <zstd-jni.version>1.5.5-4</zstd-jni.version>
    <!-- Spark accesses JDK internals. -->
    <test.argLine>
      -Xmx1g ${test.compiler} --add-opens=java.base/java.lang=ALL-UNNAMED
      --add-opens=java.base/java.lang.invoke=ALL-UNNAMED --add-opens=java.base/java.net=ALL-UNNAMED
      --add-opens=java.base/java.nio=ALL-UNNAMED --add-opens=java.base/java.util=ALL-UNNAMED
      --add-opens=java.base/java.util.concurrent=ALL-UNNAMED --add-opens=java.base/sun.nio.ch=ALL-UNNAMED
      --add-opens=java.base/sun.security.action=ALL-UNNAMED --add-opens=java.base/sun.util.calendar=ALL-UNNAMED
    </test.argLine>
  </properties>

  <dependencies>
    <dependency>
      <groupId>dev.ringo</groupId>
      <artifactId>ringo-reader</artifactId>
      <exclusions>
        <!-- The reader's jar has all that it needs. -->
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>dev.ringo</groupId>
      <artifactId>ringo-http-client</artifactId>
      <exclusions>
        <!-- Spark has Jackson. -->
        <exclusion>
          <groupId>com.fasterxml.jackson.core</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.spark</groupId>
      <artifactId>spark-sql_2.12</artifactId>
      <version>${spark.version}</version>
      <scope>provided</scope>
    </dependency>

    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.duckdb</groupId>
      <artifactId>duckdb_jdbc</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.scala-lang</groupId>
      <artifactId>scala-library</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- No other tier includes this module, so all its tests run, whatever their tags. -->
      <id>nightly</id>
      <properties>
        <test.groups/>
        <it.groups/>
      </properties>
    </profile>
    <profile>
      <id>too-new-for-spark</id>
      <activation>
        <!-- The libraries of Spark 3.5 call Subject.getSubject, which Java 24 refuses. -->
        <jdk>[24,)</jdk>
      </activation>
      <properties>
        <skipTests>true</skipTests>
      </properties>
    </profile>
  </profiles>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>enforce-tools-and-versions</id>
            <!-- Spark manages the versions of its own dependencies. -->
            <phase>none</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <version>${maven-shade-plugin.version}</version>
        <executions>
          <execution>
            <id>one-jar</id>
            <phase>package</phase>
            <goals>
              <goal>shade</goal>
            </goals>
            <configuration>
              <artifactSet>
                <includes>
                  <include>dev.ringo:ringo-reader</include>
                  <include>dev.ringo:ringo-http-client</include>
                  <include>org.apache.httpcomponents.core5:httpcore5</include>
                </includes>
              </artifactSet>
              <filters>
                <filter>
                  <!-- Spark has zstd-jni. A second version cannot be relocated, and would conflict with it. -->
                  <artifact>dev.ringo:ringo-reader</artifact>
                  <excludes>
                    <exclude>com/github/luben/**</exclude>
                    <exclude>**/libzstd-jni-*</exclude>
                    <exclude>META-INF/LICENSE-zstd</exclude>
                  </excludes>
                </filter>
              </filters>
              <relocations>
                <relocation>
                  <pattern>org.apache.hc</pattern>
                  <shadedPattern>dev.ringo.shaded.hc</shadedPattern>
                </relocation>
              </relocations>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
