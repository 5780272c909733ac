<configuration>
  <!-- Standard output belongs to commands; what a node has to say goes to standard error. -->
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.mandate" level="INFO" />
  <!-- The wire libraries are heard only when something is wrong. -->
  <root level="ERROR">
    <appender-ref ref="STDERR" />
  </root>
</configuration>
