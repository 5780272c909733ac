-- Removes Mandate's repeatable migrations from Flyway's history, if this database has applied them. Flyway would
-- refuse to start without their files, in this release and in one without Mandate.
DO $$
DECLARE
  history TEXT := format('%I.%I', '${flyway:defaultSchema}', '${flyway:table}');
  ours TEXT := ' WHERE version IS NULL AND script IN (''R__mandate_store.sql'', ''R__mandate_guard.sql'')';
BEGIN
  IF has_table_privilege(to_regclass(history), 'DELETE') THEN
    EXECUTE 'DELETE FROM ' || history || ours;
  END IF;
END
$$;
