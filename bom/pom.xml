<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <!-- Parent of the root pom.xml, not its child: applications that import the BOM must not inherit the versions of our tests. -->
  <groupId>dev.ringo</groupId>
  <artifactId>ringo-bom</artifactId>
  <version>0.1.0</version>
  <packaging>pom</packaging>

  <name>Ringo BOM</name>
  <description>The versions of Ringo's modules and of the Akka modules that work with them</description>
  <url>${project.address}</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The Ringo authors</name>
      <url>${project.address}</url>
    </developer>
  </developers>
  <scm child.scm.connection.inherit.append.path="false" child.scm.developerConnection.inherit.append.path="false"
       child.scm.url.inherit.append.path="false">
    <connection>scm:git:${project.address}.git</connection>
    <developerConnection>scm:git:${project.address}.git</developerConnection>
    <url>${project.address}</url>
  </scm>

  <properties>
    <!-- Placeholder until the project has a public address. Set it before the first release: Maven Central shows it. -->
    <project.address>https://ringo.example/ringo</project.address>

    <!-- Before raising one of these, read docs/decisions/0001-akka-version.md. -->
    <akka.version>2.8.5</akka.version>
    <akka-http.version>10.5.3</akka-http.version>
    <akka-management.version>1.4.0</akka-management.version>
    <scala.binary.version>2.13</scala.binary.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.ringo</groupId>
        <artifactId>ringo-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.ringo</groupId>
        <artifactId>ringo-journal</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.ringo</groupId>
        <artifactId>ringo-sharding</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.ringo</groupId>
        <artifactId>ringo-http</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.ringo</groupId>
        <artifactId>ringo-http-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.ringo</groupId>
        <artifactId>ringo-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.ringo</groupId>
        <artifactId>ringo-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.ringo</groupId>
        <artifactId>ringo-reader</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.ringo</groupId>
        <artifactId>ringo-spark</artifactId>
        <version>${project.version}</version>
      </dependency>

      <!-- Akka refuses to start with mixed versions: the BOM names every akka-* artifact of this release. -->
      <dependency>
        <groupId>com.typesafe.akka</groupId>
        <artifactId>akka-bom_${scala.binary.version}</artifactId>
        <version>${akka.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.typesafe.akka</groupId>
        <artifactId>akka-http_${scala.binary.version}</artifactId>
        <version>${akka-http.version}</version>
      </dependency>
      <dependency>
        <groupId>com.typesafe.akka</groupId>
        <artifactId>akka-http-core_${scala.binary.version}</artifactId>
        <version>${akka-http.version}</version>
      </dependency>
      <dependency>
        <groupId>com.typesafe.akka</groupId>
        <artifactId>akka-http-jackson_${scala.binary.version}</artifactId>
        <version>${akka-http.version}</version>
      </dependency>
      <dependency>
        <groupId>com.typesafe.akka</groupId>
        <artifactId>akka-http-spray-json_${scala.binary.version}</artifactId>
        <version>${akka-http.version}</version>
      </dependency>
      <dependency>
        <groupId>com.typesafe.akka</groupId>
        <artifactId>akka-http-testkit_${scala.binary.version}</artifactId>
        <version>${akka-http.version}</version>
      </dependency>
      <dependency>
        <groupId>com.typesafe.akka</groupId>
        <artifactId>akka-parsing_${scala.binary.version}</artifactId>
        <version>${akka-http.version}</version>
      </dependency>
      <dependency>
        <groupId>com.lightbend.akka.management</groupId>
        <artifactId>akka-management_${scala.binary.version}</artifactId>
        <version>${akka-management.version}</version>
      </dependency>
      <dependency>
        <groupId>com.lightbend.akka.management</groupId>
        <artifactId>akka-management-cluster-http_${scala.binary.version}</artifactId>
        <version>${akka-management.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <!-- Maven looks here, in the first project of the build, for the meaning of `mvn spotless:apply`. -->
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>

  <profiles>
    <profile>
      <!-- What Maven Central asks for: CONTRIBUTING.md has the command. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.3.1</version>
            <executions>
              <execution>
                <id>attach-sources</id>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <!-- Names that say everything need no comment. -->
              <doclint>all,-missing</doclint>
              <quiet>true</quiet>
            </configuration>
            <executions>
              <execution>
                <id>attach-javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-gpg-plugin</artifactId>
            <version>3.2.8</version>
            <executions>
              <execution>
                <id>sign</id>
                <goals>
                  <goal>sign</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.sonatype.central</groupId>
            <artifactId>central-publishing-maven-plugin</artifactId>
            <version>0.12.0</version>
            <extensions>true</extensions>
            <configuration>
              <publishingServerId>central</publishingServerId>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
