<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%date{HH:mm:ss.SSS} %-5level %logger{24} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Logs every connection that closes when a cluster is torn down. -->
  <logger name="akka.stream.Materializer" level="ERROR"/>
  <logger name="dev.ringo.embedded.HealthLog" level="INFO"/>
  <root level="WARN">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
