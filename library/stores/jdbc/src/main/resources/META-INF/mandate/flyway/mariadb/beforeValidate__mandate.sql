-- Removes Mandate's repeatable migrations from Flyway's history, if this database has applied them. Flyway would
-- refuse to start without their files, in this release and in one without Mandate.
-- Where Flyway replaces no placeholders, the history is taken to have its default name.
SET @mandate_schema = IF('${flyway:table}' LIKE '$%', DATABASE(), '${flyway:defaultSchema}');
SET @mandate_table = IF('${flyway:table}' LIKE '$%', 'flyway_schema_history', '${flyway:table}');
SET @mandate_sql = COALESCE((SELECT CONCAT('DELETE FROM `', table_schema, '`.`', table_name,
  '` WHERE version IS NULL AND script IN (''R__mandate_store.sql'', ''R__mandate_guard.sql'')')
  FROM information_schema.tables
  WHERE table_schema = CAST(@mandate_schema AS BINARY) AND table_name = CAST(@mandate_table AS BINARY)), 'DO 0');
PREPARE mandate_sql FROM @mandate_sql;
EXECUTE mandate_sql;
DEALLOCATE PREPARE mandate_sql;
