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

  <artifactId>ringo-reader</artifactId>
  <name>Ringo reader</name>
  <description>Reads domains from the files of nodes and from backups, in one jar</description>

  <dependencies>
    <!-- The jar contains copies of the classes that it needs. -->
    <dependency>
      <groupId>dev.ringo</groupId>
      <artifactId>ringo-core</artifactId>
    </dependency>
    <dependency>
      <groupId>com.typesafe</groupId>
      <artifactId>config</artifactId>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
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
              <minimizeJar>true</minimizeJar>
              <artifactSet>
                <includes>
                  <include>dev.ringo:ringo-core</include>
                  <include>com.typesafe:config</include>
                  <include>org.pcollections:pcollections</include>
                  <include>com.fasterxml.jackson.core:jackson-core</include>
                  <include>com.fasterxml.jackson.jr:jackson-jr-objects</include>
                  <include>com.google.crypto.tink:tink</include>
                  <include>com.github.luben:zstd-jni</include>
                </includes>
              </artifactSet>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/LICENSE-zstd</resource>
                  <file>${project.basedir}/../../node/src/main/package/LICENSE-zstd</file>
                </transformer>
              </transformers>
              <filters>
                <filter>
                  <!-- JNI classes cannot be relocated. The copy is complete, as it may hide an application's own. -->
                  <artifact>com.github.luben:zstd-jni</artifact>
                  <includes>
                    <include>**</include>
                  </includes>
                </filter>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>META-INF/MANIFEST.MF</exclude>
                    <!-- A repeated build starts from the shaded jar, which has it already. -->
                    <exclude>META-INF/LICENSE-zstd</exclude>
                    <exclude>META-INF/maven/**</exclude>
                    <exclude>META-INF/services/**</exclude>
                    <exclude>META-INF/versions/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>module-info.class</exclude>
                    <exclude>**/*.proto</exclude>
                    <exclude>**/*.conf</exclude>
                  </excludes>
                </filter>
              </filters>
              <relocations>
                <relocation>
                  <pattern>dev.ringo</pattern>
                  <shadedPattern>ringoreader</shadedPattern>
                  <excludes>
                    <exclude>dev.ringo.reader.*</exclude>
                  </excludes>
                </relocation>
                <relocation>
                  <pattern>com.typesafe.config</pattern>
                  <shadedPattern>ringoreader.config</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>org.pcollections</pattern>
                  <shadedPattern>ringoreader.pcollections</shadedPattern>
                </relocation>
                <!-- Spark has its own versions of these two. -->
                <relocation>
                  <pattern>com.fasterxml.jackson</pattern>
                  <shadedPattern>ringoreader.jackson</shadedPattern>
                </relocation>
                <relocation>
                  <pattern>com.google.crypto.tink</pattern>
                  <shadedPattern>ringoreader.tink</shadedPattern>
                </relocation>
              </relocations>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
