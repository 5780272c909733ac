<configuration>
  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{0} - %msg%n</pattern>
    </encoder>
  </appender>
  <!-- At its usual level each client of Kafka prints all its settings. -->
  <logger name="org.apache.kafka" level="WARN" />
  <root level="INFO">
    <appender-ref ref="CONSOLE" />
  </root>
</configuration>
