<configuration>
  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.mandate.election" level="ERROR"/>
  <!-- Work that fails on purpose, some thousand times. -->
  <logger name="io.mandate.election.partition" level="OFF"/>
  <root level="WARN">
    <appender-ref ref="OUT"/>
  </root>
</configuration>
