package io.mandate.election.guard.jdbc;

import static io.mandate.election.internal.jdbc.sql.PlPgSql.array;
import static io.mandate.election.internal.jdbc.sql.PlPgSql.spellings;

import io.mandate.election.internal.jdbc.fence.tables.PostgresHome;
import io.mandate.election.internal.jdbc.sql.SqlName;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Generates the PostgreSQL triggers by which an {@link Enforcement} rejects unguarded writes to a table. Each statement
 * is one DO block that inspects the catalogue when it runs, so it works the same from Java and in a migration script.
 *
 * <p>A guarded transaction always writes its resource's row of the fence table, and only if its term is accepted. A
 * trigger on that table records "TAB transaction id, space, resource, TAB" in a transaction-local setting, and triggers
 * on the user's table require that entry. So guards of any release or language work without knowing about the triggers.
 * A rollback undoes the entry together with the row lock, and the transaction id invalidates a value that someone has
 * set for the whole session. Each fence table has its own setting.
 *
 * <p>A statement trigger costs nothing for each row, and is the only kind that sees TRUNCATE. But it fires only on the
 * table that a statement names, and also for a foreign key's cascade that finds no row. So tables with a parent,
 * partitioned tables and targets of cascades get row triggers too. PostgreSQL copies row triggers to partitions that
 * are added later.
 *
 * <p>The triggers of one call form a <em>family</em>, named by a hash of their definition. A repeated call finds them
 * by name, and then needs neither locks nor rights. A family counts as inherited if a parent table has it too.
 *
 * <p>The two trigger functions are never replaced, because several releases share them. A changed function needs a new
 * name.
 */
final class EnforcementSql {
    /** The SQLState of the warning that a trigger could not be created yet, so that a later call must create it. */
    static final String INCOMPLETE = "01M12";

    /**
     * The body of the trigger function that records a passed fence. It runs in an AFTER trigger, because a BEFORE
     * trigger also fires for an INSERT that does nothing on a conflict.
     */
    private static final String NOTE = """
            DECLARE
              note text := E'\\t' || txid_current()::text || ' ' || NEW.resource COLLATE "C" || E'\\t';
              notes text := coalesce(current_setting(TG_ARGV[0], true), '');
            BEGIN
              IF strpos(notes, note) = 0
                  AND current_setting('mandate.unguarded', true) IS DISTINCT FROM txid_current()::text THEN
                notes := set_config(TG_ARGV[0], left(note || notes, 100000), true);
              END IF;
              RETURN NULL;
            END
            """;

    /**
     * The body of the trigger function that checks a write. Its arguments are the setting's name, the mode, a
     * description of the fence for messages, and then, for each accepted resource or prefix, the text that follows the
     * transaction id in the setting.
     */
    private static final String CHECK = """
            DECLARE
              problem text;
              warned text;
              occasion text;
            BEGIN
              FOR i IN 3 .. TG_NARGS - 1 LOOP
                IF strpos(current_setting(TG_ARGV[0], true), E'\\t' || txid_current()::text || TG_ARGV[i]) > 0 THEN
                  RETURN NULL;
                END IF;
              END LOOP;
              IF current_setting('mandate.unguarded', true) = txid_current()::text THEN
                RETURN NULL;
              END IF;
              IF TG_LEVEL = 'STATEMENT' AND TG_OP IN ('UPDATE', 'DELETE') AND pg_trigger_depth() > 1 THEN
                PERFORM FROM pg_catalog.pg_trigger WHERE tgrelid = TG_RELID AND tgname = TG_NAME || '_changes';
                IF FOUND THEN
                  RETURN NULL;
                END IF;
              END IF;
              problem := format('unguarded %s on table %I.%I: this transaction has not passed %s; write within the'
                ' guard''s update or once, or begin the transaction with its fence', TG_OP, TG_TABLE_SCHEMA,
                TG_TABLE_NAME, TG_ARGV[2]);
              IF TG_ARGV[1] = 'refuse' THEN
                RAISE EXCEPTION USING ERRCODE = 'P0M10', MESSAGE = problem, SCHEMA = TG_TABLE_SCHEMA,
                  TABLE = TG_TABLE_NAME, HINT = 'A migration or an administrator begins the transaction with:'
                    ' SELECT set_config(''mandate.unguarded'', txid_current()::text, true)';
              END IF;
              warned := 'mandate.warned_' || substr(TG_NAME, 15, 8);
              occasion := concat_ws(' ', txid_current(), extract(epoch FROM statement_timestamp()));
              IF current_setting(warned, true) IS DISTINCT FROM occasion THEN
                PERFORM set_config(warned, occasion, true);
                RAISE WARNING USING ERRCODE = '01M10', MESSAGE = problem, DETAIL = format(
                  'User %s, application %s, statement: %s', session_user, current_setting('application_name'),
                  left(current_query(), 1000));
              END IF;
              RETURN NULL;
            END
            """;

    private static final String FIND_TABLE = """
              lock_timeout_before text := current_setting('lock_timeout');
              candidate text;
              target regclass;
              tree oid[];
              own text[];
              item record;
            BEGIN
              IF current_setting('server_version_num')::int < 130000 THEN
                RAISE 'enforcement needs PostgreSQL 13 or later, and this is %: upgrade the server',
                  current_setting('server_version');
              END IF;
              PERFORM set_config('lock_timeout', lock_millis::text, true);
              -- Calls take turns, because they share two functions.
              PERFORM pg_advisory_xact_lock(1835101796, 1701733999);
              FOREACH candidate IN ARRAY table_names LOOP
                target := coalesce(target, to_regclass(candidate));
              END LOOP;
              IF target IS NULL THEN
                RAISE 'there is no table %: create it first, or name its schema', array_to_string(table_names, ' or ');
              END IF;
              tree := ARRAY(WITH RECURSIVE below(id) AS (SELECT target::oid
                UNION SELECT inhrelid FROM pg_inherits JOIN below ON inhparent = id) SELECT id FROM below);
              own := ARRAY(SELECT left(tgname, 22) FROM pg_trigger
                WHERE tgrelid = target AND tgname ~ '^mandate_guard_[0-9a-f]{8}(_changes|_inserts)?$'
                EXCEPT SELECT left(tgname, 22) FROM pg_trigger JOIN pg_inherits ON tgrelid = inhparent
                WHERE inhrelid = target);
            """;

    private static final String REQUIRE_TABLE = """
              IF NOT EXISTS (SELECT FROM pg_class WHERE oid = target AND relkind IN ('r', 'p')) THEN
                RAISE '% is no ordinary or partitioned table: for a view, name the tables behind it', target;
              END IF;
              IF (SELECT relname FROM pg_class WHERE oid = target) IN ('mandate_fence', 'mandate_operation') THEN
                RAISE 'table % belongs to the guard itself: name a table of the application', target;
              END IF;
            """;

    private static final String PREPARE_FENCE = """
              fence := home::text || '.mandate_fence';
              FOR item IN VALUES ('mandate_note_fence', note_body), ('mandate_check_fence', check_body) LOOP
                IF to_regprocedure(format('%s.%s()', home, item.column1)) IS NULL THEN
                  EXECUTE format('CREATE FUNCTION %s.%s() RETURNS trigger LANGUAGE plpgsql AS %L',
                    home, item.column1, item.column2);
                END IF;
              END LOOP;
              -- The fence is locked before the table, as in a guarded write. A renamed schema keeps its setting.
              SELECT encode(btrim(tgargs, decode('00', 'hex')), 'escape') AS setting, tgenabled INTO item
                FROM pg_trigger WHERE tgrelid = fence::regclass AND tgname = 'mandate_note_fence';
              setting := coalesce(item.setting, 'mandate.passed_'
                || left(encode(sha256(convert_to(fence, 'UTF8')), 'hex'), 8));
              IF item.setting IS NULL THEN
                EXECUTE format('CREATE TRIGGER mandate_note_fence AFTER INSERT OR UPDATE ON %s FOR EACH ROW'
                  ' EXECUTE FUNCTION %s.mandate_note_fence(%L)', fence, home, setting);
              ELSIF item.tgenabled = 'D' THEN
                EXECUTE format('ALTER TABLE %s ENABLE TRIGGER mandate_note_fence', fence);
              END IF;
            """;

    private static final String DEFINE_FAMILY = """
              accepted := ARRAY(SELECT ' ' || name || E'\\t' FROM unnest(resources) name)
                || ARRAY(SELECT ' ' || name FROM unnest(prefixes) name);
              fence := format('the fence of %s in %s', array_to_string(
                ARRAY(SELECT format('resource "%s"', name) FROM unnest(resources) name)
                || ARRAY(SELECT format('a resource that begins with "%s"', name) FROM unnest(prefixes) name),
                ' or '), fence);
              action := format('EXECUTE FUNCTION %s.mandate_check_fence(%L, %L, %L, %s)', home, setting, mode, fence,
                array_to_string(ARRAY(SELECT quote_literal(name) FROM unnest(accepted) name), ', '));
              -- Only rows that fail this test are queued for the function.
              unguarded := 'current_setting(''mandate.unguarded'', true) IS DISTINCT FROM txid_current()::text';
              FOREACH candidate IN ARRAY accepted LOOP
                unguarded := format('strpos(coalesce(current_setting(%L, true), ''''), %L || txid_current()::text'
                  ' || %L) = 0 AND %s', setting, E'\\t', candidate, unguarded);
              END LOOP;
              family := 'mandate_guard_' || left(encode(sha256(convert_to(
                (pg_identify_object('pg_class'::regclass, target, 0)).identity || action, 'UTF8')), 'hex'), 8);
              own := own || family;
            """;

    /**
     * Drops the table's outdated or disabled triggers. PostgreSQL drops a partition's copy of a trigger together with
     * the original.
     */
    private static final String DROP_OTHER_FAMILIES = """
              FOR item IN SELECT tgname, tgrelid::regclass AS member FROM pg_trigger
                  WHERE tgrelid = ANY (tree) AND tgparentid = 0 AND left(tgname, 22) = ANY (own)
                    AND (left(tgname, 22) <> family OR tgenabled = 'D')
                  ORDER BY array_position(tree, tgrelid) LOOP
                EXECUTE format('DROP TRIGGER %I ON %s', item.tgname, item.member);
              END LOOP;
            """;

    /**
     * Creates the missing triggers. A trigger may be left to a later call if existing triggers already refuse the
     * table's writes: the copied row triggers of a new partition, or the statement trigger of a table with a new
     * cascade. The privilege is checked first, because CREATE TRIGGER waits for the table's lock before it checks
     * privileges.
     */
    private static final String CREATE_MISSING_TRIGGERS = """
              FOR item IN SELECT c.oid::regclass AS member, family || suffix AS name, events, level, CASE
                    WHEN suffix = '' AND firing @> ARRAY[family || '_inserts', family || '_changes']
                      THEN 'a TRUNCATE that names it passes unguarded'
                    WHEN suffix = '_changes' AND NOT has_relatives AND family = ANY (firing)
                      THEN 'a cascade is refused even if it reaches no row' END AS meanwhile
                  FROM pg_class c, LATERAL (SELECT c.oid = target OR NOT relispartition AS needs_own_rows,
                    ARRAY(SELECT tgname::text FROM pg_trigger
                      WHERE tgrelid = c.oid AND tgenabled IN ('O', 'A')) AS firing,
                    relkind = 'p' OR EXISTS (SELECT FROM pg_inherits WHERE inhrelid = c.oid) AS has_relatives,
                    EXISTS (SELECT FROM pg_constraint WHERE conrelid = c.oid
                      AND (confdeltype IN ('c', 'n', 'd') OR confupdtype IN ('c', 'n', 'd'))) AS has_cascades) facts,
                  LATERAL (VALUES
                    ('', 'BEFORE INSERT OR UPDATE OR DELETE' || CASE relkind WHEN 'f' THEN '' ELSE ' OR TRUNCATE' END,
                      'STATEMENT', true),
                    ('_inserts', 'AFTER INSERT', 'ROW WHEN (' || unguarded || ')', needs_own_rows AND has_relatives),
                    ('_changes', 'AFTER UPDATE OR DELETE', 'ROW WHEN (' || unguarded || ')',
                      needs_own_rows AND (has_relatives OR has_cascades))) kinds(suffix, events, level, needed)
                  WHERE c.oid = ANY (tree) AND needed
                    AND NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = c.oid AND tgname = family || suffix)
                  ORDER BY array_position(tree, c.oid) LOOP
                candidate := format('CREATE TRIGGER %I %s ON %s FOR EACH %s %s',
                  item.name, item.events, item.member, item.level, action);
                IF item.meanwhile IS NULL THEN
                  EXECUTE candidate;
                  CONTINUE;
                END IF;
                BEGIN
                  IF has_table_privilege(item.member, 'TRIGGER') THEN
                    EXECUTE candidate;
                    CONTINUE;
                  END IF;
                EXCEPTION WHEN insufficient_privilege OR lock_not_available THEN
                  NULL;
                END;
                RAISE WARNING 'table % refuses unguarded writes, but % until its owner repeats the enforcement while'
                  ' the table is not busy', item.member, item.meanwhile USING ERRCODE = '01M12';
              END LOOP;
            """;

    private static final String RELEASE_FENCE = """
              IF own = '{}' AND EXISTS (SELECT FROM pg_trigger JOIN pg_proc p ON p.oid = tgfoid
                  WHERE tgrelid = target AND proname = 'mandate_check_fence') THEN
                RAISE 'table % is enforced as a part of its parent: remove the enforcement there', target;
              END IF;
              -- The last table takes the fence's trigger and the functions along, if this user owns them.
              FOR item IN SELECT pronamespace::regnamespace AS home, c.oid::regclass AS fence
                  FROM pg_proc p JOIN pg_class c ON relnamespace = pronamespace AND relname = 'mandate_fence'
                  WHERE proname = 'mandate_check_fence' AND pg_has_role(proowner, 'USAGE')
                    AND pg_has_role(relowner, 'USAGE') AND (SELECT bool_and(tgrelid = ANY (tree)
                      AND left(tgname, 22) = ANY (own)) FROM pg_trigger WHERE tgfoid = p.oid) LOOP
                EXECUTE format('DROP TRIGGER IF EXISTS mandate_note_fence ON %s', item.fence);
                unused := unused || format('%1$s.mandate_note_fence(), %1$s.mandate_check_fence()', item.home);
              END LOOP;
            """;

    private static final String DROP_FUNCTIONS = """
              FOREACH candidate IN ARRAY unused LOOP
                EXECUTE 'DROP FUNCTION IF EXISTS ' || candidate;
              END LOOP;
            """;

    private static final String END = """
              PERFORM set_config('lock_timeout', lock_timeout_before, true);
            EXCEPTION
              WHEN lock_not_available THEN
                RAISE lock_not_available USING MESSAGE = format('another transaction held table %s, or the fence'
                  ' table, for more than %s ms: end it, try again, or raise the lock timeout', table_names[1],
                  lock_millis);
              WHEN insufficient_privilege THEN
                RAISE insufficient_privilege USING MESSAGE = format('%s: run this as the owner of table %s and of the'
                  ' guard''s tables, not as %s', SQLERRM, table_names[1], current_user);
            END
            $mandate$;
            """;

    private EnforcementSql() {}

    /**
     * Returns the DO block that installs the triggers.
     *
     * @param schema the schema of the guard's tables; null to find them by the search path
     */
    static String apply(
            List<SqlName> table,
            @Nullable SqlName schema,
            List<String> resources,
            List<String> prefixes,
            boolean warnsOnly,
            Duration lockTimeout) {
        return begin(table, lockTimeout)
                + array("resources", resources)
                + array("prefixes", prefixes)
                + "  mode text := '" + (warnsOnly ? "warn" : "refuse") + "';\n"
                + "  note_body text := $body$\n" + NOTE + "$body$;\n"
                + "  check_body text := $body$\n" + CHECK + "$body$;\n"
                + "  home regnamespace;\n  accepted text[];\n"
                + "  fence text;\n  setting text;\n  action text;\n  unguarded text;\n  family text;\n"
                + FIND_TABLE + REQUIRE_TABLE + PostgresHome.creating(schema, false) + PREPARE_FENCE
                + DEFINE_FAMILY + DROP_OTHER_FAMILIES + CREATE_MISSING_TRIGGERS + END;
    }

    static String remove(List<SqlName> table, Duration lockTimeout) {
        return begin(table, lockTimeout) + "  family text := '';\n  unused text[] := '{}';\n" + FIND_TABLE
                + RELEASE_FENCE + DROP_OTHER_FAMILIES + DROP_FUNCTIONS + END;
    }

    private static String begin(List<SqlName> table, Duration lockTimeout) {
        return "DO $mandate$\nDECLARE\n" + array("table_names", spellings(table)) + "  lock_millis bigint := "
                + lockTimeout.toMillis() + ";\n";
    }
}
