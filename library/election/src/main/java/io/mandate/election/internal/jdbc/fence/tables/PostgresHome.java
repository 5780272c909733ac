package io.mandate.election.internal.jdbc.fence.tables;

import io.mandate.election.internal.jdbc.fence.TableDefinitions;
import io.mandate.election.internal.jdbc.sql.Dialect;
import io.mandate.election.internal.jdbc.sql.PlPgSql;
import io.mandate.election.internal.jdbc.sql.SqlName;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Generates the PL/pgSQL that finds the schema of the guard's tables, creates them if asked to, and detects a
 * conflicting fence table in another schema (see {@link SecondFence}). The library and generated migration scripts run
 * the same code. It leaves the schema in the variable {@code home regnamespace} of the enclosing block.
 */
public final class PostgresHome {
    /** The SQLState of the warning that the block raises if it finds a second fence table. */
    static final String WARNING_STATE = "01M11";

    private static final String FIND = """
              visible regnamespace := (SELECT relnamespace FROM pg_class WHERE oid = to_regclass('mandate_fence'));
              own_schema regnamespace := to_regnamespace(quote_ident(current_schema()));
              spelling text;
              other record;
              rival regnamespace;
            BEGIN
              FOREACH spelling IN ARRAY schema_names LOOP
                home := coalesce(home, to_regnamespace(spelling));
              END LOOP;
              IF schema_names = '{}' THEN
                home := coalesce(visible, own_schema);
              END IF;
              IF home IS NULL THEN
                RAISE 'there is no schema % for the guard''s tables: create it first, or name another one',
                  coalesce(nullif(array_to_string(schema_names, ' or '), ''), 'on the search_path');
              END IF;
              is_new := is_new OR to_regclass(home::text || '.mandate_fence') IS NULL;
            """;

    /**
     * Sets the variable {@code rival} to another schema whose fence table may guard the same data. A schema that looks
     * like a tenant's counts only if it has the {@linkplain SecondFence note}. A schema looks like a tenant's if it has
     * the guard's functions, or tables that its own fence enforces.
     */
    private static final String FIND_RIVAL = """
              IF schema_names <> '{}' THEN
                rival := nullif(visible, home);
              ELSIF is_new OR home::text = 'public' THEN
                FOR other IN SELECT c.oid::regclass AS fence, c.relnamespace AS place, home::text = 'public'
                      AND has_schema_privilege(c.relnamespace, 'USAGE')
                      AND NOT EXISTS (SELECT FROM pg_proc p WHERE pronamespace = c.relnamespace
                        AND proname IN ('mandate_fence', 'mandate_check_fence')
                        AND (proname = 'mandate_fence' OR EXISTS (SELECT FROM pg_trigger JOIN pg_class t
                          ON t.oid = tgrelid WHERE tgfoid = p.oid AND t.relnamespace = c.relnamespace))) AS is_meant
                    FROM pg_class c WHERE relname = 'mandate_fence' AND relkind IN ('r', 'p') AND relpersistence <> 't'
                      AND relnamespace <> home
                    ORDER BY is_meant DESC, c.oid LIMIT tables_max LOOP
                  IF is_new AND NOT other.is_meant THEN
                    BEGIN
                      SET LOCAL lock_timeout = '100ms';
                      EXECUTE format('SELECT count(*) > 0 FROM %s WHERE resource = %L', other.fence, note)
                        INTO other.is_meant;
                      RAISE 'the rollback releases the other table';
                    EXCEPTION WHEN OTHERS THEN
                      NULL;
                    END;
                  END IF;
                  IF other.is_meant THEN
                    rival := other.place;
                    EXIT;
                  END IF;
                END LOOP;
              END IF;
            """;

    /**
     * Detects guard functions in a shared schema on the search path. They use the tables of that shared schema and not
     * the tenant's tables, unless "$user" leads them to the tenant's schema.
     */
    private static final String FIND_FUNCTIONS = """
              IF rival IS NULL AND home::text <> quote_ident(current_user) THEN
                SELECT pronamespace INTO rival FROM pg_proc JOIN pg_class ON relnamespace = pronamespace
                  WHERE pg_proc.oid = to_regprocedure('mandate_fence(text, text)') AND relname = 'mandate_fence'
                    AND pronamespace <> home;
              END IF;
            """;

    private static final String REFUSE = """
              IF rival IS NOT NULL AND is_new AND schema_names = '{}' THEN
                RAISE USING ERRCODE = 'MN005', MESSAGE = format(refusal, home, rival);
              END IF;
            """;

    private static final String CREATE = """
              FOR other IN SELECT * FROM unnest(ARRAY['mandate_fence', 'mandate_operation'], definitions) t(name, ddl)
                  WHERE (is_new OR needs_operations) AND to_regclass(home::text || '.' || name) IS NULL
                    AND (schema_names <> '{}' OR to_regclass(name) IS NULL) LOOP
                BEGIN
                  EXECUTE format(other.ddl, home);
                EXCEPTION WHEN unique_violation OR duplicate_table OR duplicate_object THEN
                  NULL; -- A guard has created it at the same time.
                END;
              END LOOP;
            """;

    private static final String NOTE_AND_WARN = """
              IF schema_names <> '{}' AND home <> own_schema THEN
                BEGIN
                  EXECUTE format('INSERT INTO %s.mandate_fence (resource, election, token, version)'
                    ' VALUES (%L, ''-'', 0, 0) ON CONFLICT DO NOTHING', home, note);
                EXCEPTION WHEN OTHERS THEN
                  NULL; -- The note is only evidence, and this user may lack the right to write.
                END;
              END IF;
              IF rival IS NOT NULL THEN
                RAISE WARNING USING ERRCODE = '01M11', MESSAGE = format(doubt, home, rival);
              END IF;
            END;
            """;

    private PostgresHome() {}

    /**
     * Returns a nested block that finds the schema and creates the missing tables. The block fails instead if it would
     * create a conflicting second fence table.
     *
     * @param schema the schema of the tables; null for the schema that the search path finds
     * @param needsOperations whether a missing table of operations is created even if the fence table exists already
     */
    public static String creating(@Nullable SqlName schema, boolean needsOperations) {
        TableDefinitions tables = new TableDefinitions(Dialect.POSTGRESQL);
        return declare(schema, false)
                + "  refusal text := '" + SecondFence.REFUSAL + "';\n"
                + "  needs_operations boolean := " + needsOperations + ";\n"
                + "  definitions text[] := ARRAY[\n    '" + tables.fence("%s." + TableDefinitions.FENCE) + "',\n    '"
                + tables.operations("%s." + TableDefinitions.OPERATIONS) + "'];\n"
                + FIND + FIND_RIVAL + REFUSE + CREATE + NOTE_AND_WARN;
    }

    /**
     * Returns a {@code DO} statement for tables that exist already. It inserts the {@linkplain SecondFence note}, and
     * raises a warning if it finds a second fence table.
     */
    static String surveying(@Nullable SqlName schema, boolean isNew) {
        return "DO $mandate$\nDECLARE\n  home regnamespace;\nBEGIN\n" + declare(schema, isNew) + FIND + FIND_RIVAL
                + FIND_FUNCTIONS + NOTE_AND_WARN + "END\n$mandate$";
    }

    private static String declare(@Nullable SqlName schema, boolean isNew) {
        return "DECLARE\n"
                + PlPgSql.array("schema_names", schema == null ? List.of() : PlPgSql.spellings(List.of(schema)))
                + "  is_new boolean := " + isNew + ";\n"
                + "  tables_max int := " + SecondFence.TABLES_MAX + ";\n"
                + "  note text := '" + SecondFence.NOTE + "' || current_schema();\n"
                + "  doubt text := '" + SecondFence.WARNING + "';\n";
    }
}
