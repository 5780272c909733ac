-- Removes Mandate's repeatable migrations from Flyway's history, if this database has applied them. Flyway would
-- refuse to start without their files, in this release and in one without Mandate.
EXECUTE IMMEDIATE CASE WHEN EXISTS(SELECT 1 FROM information_schema.tables
  WHERE table_schema = '${flyway:defaultSchema}' AND table_name = '${flyway:table}')
  THEN 'DELETE FROM "${flyway:defaultSchema}"."${flyway:table}"
  WHERE "version" IS NULL AND "script" IN (''R__mandate_store.sql'', ''R__mandate_guard.sql'')'
  ELSE 'SET @mandate = NULL' END;
