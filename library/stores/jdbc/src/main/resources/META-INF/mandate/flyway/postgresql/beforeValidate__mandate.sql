-- Removes Mandate's repeatable migrations from Flyway's history, if this database has applied them. Flyway would
-- refuse to start without their files, in this release and in one without Mandate.
-- Where Flyway replaces no placeholders, the history is taken to have its default name.
DO $$
DECLARE
  history TEXT := CASE WHEN '${flyway:table}' LIKE '$%' THEN 'flyway_schema_history'
    ELSE format('%I.%I', '${flyway:defaultSchema}', '${flyway:table}') END;
  ours TEXT := ' WHERE version IS NULL AND script IN (''R__mandate_store.sql'', ''R__mandate_guard.sql'')';
BEGIN
  IF has_table_privilege(to_regclass(history), 'DELETE') THEN
    EXECUTE 'DELETE FROM ' || history || ours;
  END IF;
END
$$;
