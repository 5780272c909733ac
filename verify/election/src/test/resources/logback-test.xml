<configuration>
  <!-- Nothing is printed: these tests provoke faults. A test that asserts log lines adds its own appender. -->
  <root level="ERROR" />
</configuration>
