-- Removes Mandate's repeatable migrations from Flyway's history, if this database has applied them. Flyway would
-- refuse to start without their files, in this release and in one without Mandate.
-- Where Flyway replaces no placeholders, the history is taken to have its default name.
SET @mandate_schema = CASE WHEN '${flyway:table}' LIKE '$%' THEN CURRENT_SCHEMA ELSE '${flyway:defaultSchema}' END;
SET @mandate_table = CASE WHEN '${flyway:table}' LIKE '$%' THEN 'flyway_schema_history' ELSE '${flyway:table}' END;
EXECUTE IMMEDIATE CASE WHEN EXISTS(SELECT 1 FROM information_schema.tables
  WHERE table_schema = @mandate_schema AND table_name = @mandate_table)
  THEN 'DELETE FROM "' || @mandate_schema || '"."' || @mandate_table || '"
  WHERE "version" IS NULL AND "script" IN (''R__mandate_store.sql'', ''R__mandate_guard.sql'')'
  ELSE 'SET @mandate_table = NULL' END;
