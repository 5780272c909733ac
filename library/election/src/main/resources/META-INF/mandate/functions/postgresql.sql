-- Mandate's guard for programs in any language. It keeps the rules of JdbcGuard, in the same tables.
-- Programs call mandate_fence, mandate_once and mandate_result. The functions named mandate_internal_* may change.

CREATE OR REPLACE FUNCTION mandate_internal_require_name(what text, name text) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
  IF name IS NULL OR length(name) NOT BETWEEN 1 AND 200 OR name ~ '^[[:space:]]|[[:space:]]$|[[:cntrl:]]' THEN
    RAISE EXCEPTION 'the % % must have 1 to 200 characters, no control character, and no blank at either end',
      what, quote_nullable(left(name, 201)) USING ERRCODE = 'MN004', HINT = 'Choose another one, or a hash of it.';
  END IF;
END $$
//

-- The fields are those of TermText.
CREATE OR REPLACE FUNCTION mandate_internal_term(term text, OUT token bigint, OUT writer bigint, OUT since bigint,
  OUT lock_millis bigint, OUT election_hash bigint, OUT election text, OUT former text[])
LANGUAGE plpgsql AS $$
DECLARE
  field text[] := string_to_array(term, '.');
BEGIN
  IF term IS NULL OR term !~ '^v1[.][1-9][0-9]*([.][0-9]+){4}[.][0-9a-f]+[.][0-9a-f]*[.][0-9a-f-]*[.]end$' THEN
    RAISE EXCEPTION '% is not a term', quote_nullable(left(term, 60)) USING ERRCODE = 'MN004',
      HINT = 'Pass the whole value of MANDATE_TERM, which mandate run and mandate lock set.';
  END IF;
  token := field[2];
  writer := field[3];
  since := field[4];
  lock_millis := field[5];
  election_hash := field[6];
  election := convert_from(decode(field[7], 'hex'), 'UTF8');
  former := ARRAY(SELECT convert_from(decode(name, 'hex'), 'UTF8') FROM unnest(string_to_array(field[9], '-')) name);
END $$
//

-- As FenceVersion.of: 1 if an earlier release has written the version.
CREATE OR REPLACE FUNCTION mandate_internal_writer(version bigint) RETURNS bigint
LANGUAGE sql IMMUTABLE AS $$
  SELECT CASE WHEN version >> 62 = 1 AND (version >> 45) & 7 = 0
      AND (version & 524288 > 0 OR (version & 1048575 > 0 AND version & 15 = 0))
    THEN (((version >> 48) & 16383) << 25) | ((version >> 20) & 33554431) ELSE 1 END
$$
//

-- As Fence.admit: why a fence refuses a term, or NULL.
CREATE OR REPLACE FUNCTION mandate_internal_refusal(own record, election text, token bigint, writer bigint)
RETURNS text LANGUAGE plpgsql AS $$
BEGIN
  IF election <> '' AND token > 0 AND election <> own.election THEN
    IF own.since <= token OR NOT EXISTS (
        SELECT FROM unnest(own.former) name WHERE starts_with(election || '/', name || '/')) THEN
      RETURN 'election';
    END IF;
  END IF;
  RETURN CASE
    WHEN writer >> 25 <> 0 AND own.writer >> 25 NOT IN (0, writer >> 25) AND own.since <= token
      THEN 'cannot be compared with token ' || token || ', which is from another store or a later move'
    WHEN token > own.token THEN 'is smaller than ' || token || ', which the resource has seen'
    WHEN token = own.token AND writer <> 0 AND own.writer NOT IN (0, writer) THEN 'has been used by another term'
  END;
END $$
//

CREATE OR REPLACE FUNCTION mandate_internal_admit(resource text, own record, fence record) RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
  why text := mandate_internal_refusal(own, fence.election, fence.token, mandate_internal_writer(fence.version));
BEGIN
  IF why = 'election' THEN
    RAISE EXCEPTION 'write to % refused: it is guarded by election %, not by %',
      resource, quote_literal(fence.election), quote_literal(own.election) USING ERRCODE = 'MN002',
      HINT = 'Give each election its own resource. After a rename, run mandate move with --former-name.';
  ELSIF why IS NOT NULL THEN
    RAISE EXCEPTION 'write to % refused: token % of election % %', resource, own.token, own.election, why
      USING ERRCODE = 'MN001', HINT = 'Stop this work. If new terms are refused too, see mandate move.';
  END IF;
END $$
//

-- As PostgresTag: the upper halves of the keys of a tag.
CREATE OR REPLACE FUNCTION mandate_internal_keys(name text) RETURNS bigint[] LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
  hash text := encode(sha256(convert_to(name, 'UTF8')), 'hex');
BEGIN
  RETURN ARRAY[('x' || substr(hash, 1, 8))::bit(32)::bigint & -4,
    (('x' || substr(hash, 9, 8))::bit(32)::bigint & -4) + 1, (('x' || substr(hash, 17, 8))::bit(32)::bigint & -4) + 2];
END $$
//

-- Whether a successor may end this session. Pgpool-II takes that for a shutdown, and fails over to a standby. No
-- function can see Pgpool-II, so on a server with a standby the session has to say that it does not use it.
CREATE OR REPLACE FUNCTION mandate_internal_may_be_ended() RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
  said text := lower(coalesce(current_setting('mandate.pgpool', true), ''));
BEGIN
  IF said IN ('on', 'true', 'off', 'false') THEN
    RETURN said IN ('off', 'false');
  ELSIF said <> '' THEN
    RAISE EXCEPTION 'the setting mandate.pgpool is %, and neither on nor off', quote_literal(left(said, 60))
      USING ERRCODE = 'MN004', HINT = 'Set it to off if this session does not come through Pgpool-II.';
  ELSIF NOT has_function_privilege('pg_catalog.pg_stat_get_wal_senders()', 'EXECUTE')
      OR NOT has_function_privilege('pg_catalog.pg_get_replication_slots()', 'EXECUTE') THEN
    RETURN false;
  END IF;
  RETURN NOT EXISTS (SELECT FROM pg_catalog.pg_stat_get_wal_senders() sender
    FULL JOIN pg_catalog.pg_get_replication_slots() slot ON slot.active_pid = sender.pid
    WHERE slot.slot_type IS DISTINCT FROM 'logical');
END $$
//

-- As TagBudget: a transaction tags its first 8 resources, then the batches of its first 4 terms, and then nothing.
CREATE OR REPLACE FUNCTION mandate_internal_tag(tag bigint[], own record, origin bigint) RETURNS void
LANGUAGE plpgsql AS $$
DECLARE
  taken text[] := string_to_array(coalesce(current_setting('mandate.tags', true), ''), ' ');
BEGIN
  IF cardinality(taken) >= 8 THEN
    tag := mandate_internal_keys(' batch ' || own.election);
  END IF;
  IF cardinality(taken) < 12 AND tag[1] || ':' || own.token <> ALL (taken) THEN
    PERFORM set_config('mandate.tags', array_to_string(taken || (tag[1] || ':' || own.token), ' '), true);
  ELSIF tag[1] || ':' || own.token <> ALL (taken) THEN
    RETURN;
  END IF;
  PERFORM pg_try_advisory_xact_lock_shared((tag[1] << 32) | (own.token >> 32)),
    pg_try_advisory_xact_lock_shared((tag[2] << 32) | (own.token & 4294967295)),
    pg_try_advisory_xact_lock_shared((tag[3] << 32) | origin), pg_try_advisory_xact_lock_shared((tag[1] + 3) << 32);
END $$
//

-- Whether another transaction has a tag. The exception releases the exclusive locks.
CREATE OR REPLACE FUNCTION mandate_internal_is_tagged(tag bigint[], own record) RETURNS boolean LANGUAGE plpgsql AS $$
DECLARE
  is_free boolean;
BEGIN
  is_free := pg_try_advisory_xact_lock((tag[1] + 3) << 32)
    AND pg_try_advisory_xact_lock((tag[1] << 32) | (own.token >> 32));
  RAISE SQLSTATE 'MN999';
EXCEPTION WHEN SQLSTATE 'MN999' OR insufficient_privilege THEN
  RETURN is_free IS NOT TRUE;
END $$
//

-- Ends a tagged transaction's session. It is found again, because a pool may have lent its backend to another client
-- since. After SET ROLE, only the login may have the right; the exception restores the role.
CREATE OR REPLACE FUNCTION mandate_internal_end(id text, low_key bigint, token bigint) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
  FOR as_login IN 0..1 LOOP
    BEGIN
      IF as_login = 1 THEN
        PERFORM set_config('role', 'none', true);
      END IF;
      PERFORM pg_terminate_backend(pid) FROM pg_locks WHERE virtualtransaction = id AND pid > 0
        AND locktype = 'advisory' AND classid::bigint = low_key AND objid::bigint = token & 4294967295;
      RAISE SQLSTATE 'MN999';
    EXCEPTION WHEN SQLSTATE 'MN999' THEN
      RETURN;
    WHEN insufficient_privilege THEN
      IF as_login = 1 OR current_setting('role') = 'none' THEN
        RAISE;
      END IF;
    END;
  END LOOP;
END $$
//

-- As PostgresEviction: gives the tagged transactions of earlier terms 50 ms, then ends their sessions.
CREATE OR REPLACE FUNCTION mandate_internal_evict(resource text, own record, tag bigint[], own_origin bigint)
RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  grace_end timestamptz := clock_timestamp() + interval '50 ms';
  other record;
  is_waiting boolean;
BEGIN
  LOOP
    is_waiting := false;
    FOR other IN
      WITH held AS (SELECT * FROM pg_locks WHERE pid <> pg_backend_pid()
        AND database = (SELECT oid FROM pg_database WHERE datname = current_database()))
      SELECT virtualtransaction AS id,
        (max(objid::bigint) FILTER (WHERE classid::bigint = tag[1]) << 32)
          | max(objid::bigint) FILTER (WHERE classid::bigint = tag[2]) AS token,
        max(objid::bigint) FILTER (WHERE classid::bigint = tag[3]) AS origin
      FROM held
      WHERE locktype = 'advisory' AND objsubid = 1 AND mode = 'ShareLock' AND classid::bigint = ANY (tag)
        AND virtualtransaction IN (SELECT virtualtransaction FROM held WHERE relation = 'mandate_fence'::regclass)
      GROUP BY virtualtransaction HAVING count(DISTINCT classid::bigint) = 3
    LOOP
      -- A tag has no room for the name of another election. It is taken for the former one, if there is any.
      CONTINUE WHEN other.token >= own.token OR mandate_internal_refusal(own,
        CASE WHEN other.origin >> 14 = own_origin >> 14 THEN own.election ELSE coalesce(own.former[1], ' ') END,
        other.token, (other.origin & 16383) << 25) IS NOT NULL;
      IF EXISTS (SELECT FROM mandate_fence f WHERE f.resource = ' pgpool') THEN
        RAISE WARNING 'the transaction of the stale token % blocks %, and is not ended behind Pgpool-II', other.token,
          resource USING HINT = 'Set idle_in_transaction_session_timeout, which Pgpool-II tolerates.';
        RETURN;
      END IF;
      is_waiting := is_waiting OR clock_timestamp() < grace_end;
      CONTINUE WHEN is_waiting;
      BEGIN
        PERFORM mandate_internal_end(other.id, tag[2], other.token);
        RAISE NOTICE 'ended the transaction of the stale token % on %', other.token, resource;
      EXCEPTION WHEN insufficient_privilege THEN
        RAISE WARNING 'the transaction of the stale token % blocks %: %', other.token, resource, SQLERRM
          USING HINT = 'GRANT pg_signal_backend to this role, or let all candidates log in as one role.';
      END;
    END LOOP;
    EXIT WHEN NOT is_waiting;
    PERFORM pg_sleep(0.005);
  END LOOP;
EXCEPTION WHEN insufficient_privilege THEN
  RAISE WARNING 'stale transactions on % are waited for: %', resource, SQLERRM
    USING HINT = 'Let this role read pg_locks.';
END $$
//

-- Whether another transaction is inserting a fence. If none is, the fence exists afterwards.
CREATE OR REPLACE FUNCTION mandate_internal_is_being_made(name text, own record) RETURNS boolean
LANGUAGE plpgsql SET lock_timeout = '50ms' AS $$
BEGIN
  INSERT INTO mandate_fence (resource, election, token, version) VALUES (name, own.election, 0, 0)
    ON CONFLICT DO NOTHING;
  RETURN false;
EXCEPTION WHEN lock_not_available THEN
  RETURN true;
END $$
//

-- As PostgresLock: tags the transaction, and locks the row. A missing one gets the token 0, which admits all.
CREATE OR REPLACE FUNCTION mandate_internal_lock(name text, own record) RETURNS record
LANGUAGE plpgsql AS $$
DECLARE
  tag bigint[] := mandate_internal_keys(name);
  origin bigint := ((own.election_hash * 2654435769::numeric % 4294967296)::bigint & -16384) | (own.writer >> 25);
  timeout text := current_setting('lock_timeout');
  may_be_ended boolean := mandate_internal_may_be_ended();
  batch bigint[];
  fence record;
  is_held boolean;
BEGIN
  -- No guard ends a transaction without a tag.
  IF may_be_ended THEN
    PERFORM mandate_internal_tag(tag, own, origin);
  END IF;
  SELECT election, token, version INTO fence FROM mandate_fence WHERE resource = name FOR NO KEY UPDATE SKIP LOCKED;
  IF FOUND THEN
    RETURN fence;
  END IF;
  PERFORM set_config('lock_timeout', CASE WHEN timeout::interval BETWEEN '1 ms' AND '10 s' THEN timeout ELSE '10s' END,
    true);
  batch := mandate_internal_keys(' batch ' || own.election);
  -- A round fails only if a purge deletes the row meanwhile.
  FOR round IN 1..4 LOOP
    -- A term that the committed row refuses neither waits nor ends a session.
    SELECT election, token, version INTO fence FROM mandate_fence WHERE resource = name;
    is_held := FOUND;
    IF is_held THEN
      PERFORM mandate_internal_admit(name, own, fence);
    END IF;
    IF fence.token < own.token AND NOT may_be_ended AND NOT mandate_internal_is_tagged(tag, own) THEN
      RAISE WARNING 'a transaction blocks %, and is not ended, because it may come through Pgpool-II', name
        USING HINT = 'Without Pgpool-II, set mandate.pgpool to off. With it, set idle_in_transaction_session_timeout.';
    END IF;
    IF is_held OR mandate_internal_is_tagged(tag, own) THEN
      PERFORM mandate_internal_evict(name, own, tag, origin);
    END IF;
    -- A batch does not tell its resources, and is ended only if it is in the way.
    IF mandate_internal_is_tagged(batch, own) AND (is_held OR mandate_internal_is_being_made(name, own)) THEN
      PERFORM mandate_internal_evict(name, own, batch, origin);
    END IF;
    IF fence.token IS NULL THEN
      INSERT INTO mandate_fence (resource, election, token, version) VALUES (name, own.election, 0, 0)
        ON CONFLICT DO NOTHING;
    END IF;
    SELECT election, token, version INTO fence FROM mandate_fence WHERE resource = name FOR NO KEY UPDATE;
    IF FOUND THEN
      PERFORM set_config('lock_timeout', timeout, true);
      RETURN fence;
    END IF;
  END LOOP;
  RAISE EXCEPTION 'the fence of % was deleted by another transaction: run the transaction again', name
    USING ERRCODE = '40001';
END $$
//

-- As FenceExpiry.taken, for a keyed lock whose fence is new, or was another store's.
CREATE OR REPLACE FUNCTION mandate_internal_expiry(name text, own record, is_new boolean, next_version bigint)
RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  life_millis CONSTANT bigint := 604800000;
  now_millis bigint := extract(epoch FROM clock_timestamp()) * 1000;
BEGIN
  IF own.lock_millis <= now_millis - 30000 THEN
    IF current_setting('transaction_isolation') IN ('repeatable read', 'serializable') THEN
      -- Only a write fails on an old snapshot. The exception undoes it, and so releases the row that all share.
      BEGIN
        INSERT INTO mandate_fence AS f (resource, election, token, version) VALUES (' horizon', '-', 0, 0)
          ON CONFLICT (resource) DO UPDATE SET version = f.version + 1;
        RAISE SQLSTATE 'MN999';
      EXCEPTION WHEN SQLSTATE 'MN999' THEN
        NULL;
      END;
    END IF;
    IF EXISTS (SELECT FROM mandate_fence WHERE resource = ' horizon' AND token >= own.lock_millis) THEN
      RAISE EXCEPTION 'write to % refused: lock % was taken at %, and a later fence may have been deleted',
        name, own.election, to_timestamp(own.lock_millis / 1000) USING ERRCODE = 'MN001',
        HINT = 'Take the lock again. If this repeats, set the clock of its machine.';
    END IF;
  END IF;
  IF is_new THEN
    INSERT INTO mandate_fence (resource, election, token, version)
      VALUES (concat_ws(' ', ' due', lpad((now_millis + life_millis)::text, 14, '0'), lpad(life_millis::text, 14, '0'),
        left(md5(name || own.token), 16)), name, own.token, next_version);
  END IF;
END $$
//

-- Whether a query is one statement that calls the guard and writes nothing. If such a query has begun the transaction,
-- it also commits it, so the writes that follow are unguarded. Literals and comments are left out before the test.
CREATE OR REPLACE FUNCTION mandate_internal_only_fences(query text) RETURNS boolean LANGUAGE sql IMMUTABLE AS $$
  SELECT bare ~* '^[[:space:](]*(select|with|values)[[:>:]].*mandate_(fence|once|result)"?[[:space:]]*[(]'
    AND bare !~* '[[:<:]](insert|update|delete|merge)[[:>:]]|;[[:space:];]*[^[:space:];]'
  FROM regexp_replace(query, format('[[:<:]]e''([^''%1$s]|%1$s.)*''|''[^'']*''|--[^%2$s]*|/[*]([^*]|[*]+[^*/])*[*]+/',
    repeat(chr(92), 2), chr(10)), ' ', 'gi') bare
$$
//

-- Refuses a stale term, or shuts out earlier terms and locks the resource until the transaction ends.
CREATE OR REPLACE FUNCTION mandate_fence(resource text, term text) RETURNS void
LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
  name text := resource;
  own record;
  fence record;
  last_writer bigint;
  is_taken boolean;
  low bigint;
  next_version bigint;
  unlogged text;
BEGIN
  IF statement_timestamp() = transaction_timestamp() AND mandate_internal_only_fences(current_query()) THEN
    RAISE EXCEPTION 'the fence of % was called outside a transaction, where it protects nothing', name
      USING ERRCODE = 'MN003', HINT = 'Send BEGIN first, and COMMIT after the writes.';
  END IF;
  PERFORM mandate_internal_require_name('name of a resource', name);
  SELECT * INTO own FROM mandate_internal_term(term);
  fence := mandate_internal_lock(name, own);
  PERFORM mandate_internal_admit(name, own, fence);
  last_writer := mandate_internal_writer(fence.version);
  is_taken := (fence.election::text, fence.token, last_writer) <> (own.election, own.token, own.writer);
  -- As FenceVersion: every write changes the low bits, and the mark of an enclosing write stays.
  low := fence.version & 1048575;
  low := CASE WHEN low >= 524288 AND NOT is_taken THEN (low & -16) | ((low + 1) & 15)
    ELSE ((low >> 4) % 32767 + 1) << 4 END;
  next_version := (1::bigint << 62) | ((own.writer >> 25) << 48) | ((own.writer & 33554431) << 20) | low;
  IF is_taken THEN
    SELECT relname INTO unlogged FROM pg_class
      WHERE relpersistence = 'u' AND oid IN (to_regclass('mandate_fence'), to_regclass('mandate_operation'));
    IF FOUND THEN
      RAISE EXCEPTION 'table % is UNLOGGED, and a crash empties it', unlogged
        USING ERRCODE = 'MN005', HINT = format('Run ALTER TABLE %s SET LOGGED.', unlogged);
    END IF;
    IF own.lock_millis > 0 AND (fence.token = 0 OR last_writer >> 25 <> own.writer >> 25) THEN
      PERFORM mandate_internal_expiry(name, own, fence.token = 0, next_version);
    END IF;
  END IF;
  UPDATE mandate_fence f SET election = own.election, token = own.token, version = next_version WHERE f.resource = name;
END $$
//

-- As OperationPurge, but only for operations with the caller's own retention.
CREATE OR REPLACE FUNCTION mandate_internal_purge(name text, base bigint, before_millis bigint, latest bigint)
RETURNS void LANGUAGE plpgsql AS $$
DECLARE
  times CONSTANT bigint := 1::bigint << 42;
  oldest record;
  start bigint;
BEGIN
  SELECT operation_number, recorded_millis INTO oldest FROM mandate_operation WHERE resource = name
    ORDER BY operation_number LIMIT 1;
  IF oldest.operation_number > latest - 100000 AND oldest.recorded_millis % times >= before_millis THEN
    RETURN;
  ELSIF NOT has_table_privilege('mandate_operation', 'DELETE') THEN
    RAISE WARNING 'table mandate_operation grows' USING HINT = 'GRANT DELETE ON mandate_operation to this role.';
    RETURN;
  END IF;
  start := oldest.operation_number;
  IF oldest.recorded_millis / times <> base / times AND latest - start > 100 THEN
    -- No index finds our operations behind those with another retention, so each purge tries another place.
    start := start + floor(random() * (latest - start))::bigint;
    SELECT operation_number INTO start FROM mandate_operation WHERE resource = name AND operation_number >= start
      ORDER BY operation_number LIMIT 1;
  END IF;
  DELETE FROM mandate_operation WHERE ctid = ANY (ARRAY(SELECT ctid FROM mandate_operation WHERE resource = name
      AND operation_number BETWEEN start AND start + 99 ORDER BY operation_number LIMIT 100))
    AND resource || '' = name AND recorded_millis BETWEEN base AND base + times - 1
    AND (operation_number <= latest - 100000 OR recorded_millis < base + before_millis);
END $$
//

-- Passes the fence. Returns false if the operation was done before; otherwise records it, and returns true.
CREATE OR REPLACE FUNCTION mandate_once(resource text, term text, operation text, days integer DEFAULT 7)
RETURNS boolean LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
  name text := resource;
  now_millis bigint := extract(epoch FROM clock_timestamp()) * 1000;
  done record;
  base bigint;
  latest bigint;
BEGIN
  PERFORM mandate_internal_require_name('operation id', operation);
  IF days IS NULL OR days NOT BETWEEN 1 AND 3653 THEN
    RAISE EXCEPTION 'a retention of % days is not between 1 and 3653', days
      USING ERRCODE = 'MN004', HINT = 'Say how long after the operation a repetition may come.';
  END IF;
  PERFORM mandate_fence(name, term);
  -- As OperationTable: an order with a limit leaves a reused plan only the right index.
  SELECT * INTO done FROM (SELECT o.resource, o.operation_id FROM mandate_operation o
    WHERE o.resource = name AND o.operation_id >= operation ORDER BY o.operation_id LIMIT 1) later
    WHERE later.operation_id = operation;
  IF FOUND THEN
    IF convert_to(done.resource || chr(10) || done.operation_id, 'UTF8')
        <> convert_to(name || chr(10) || operation, 'UTF8') THEN
      RAISE EXCEPTION 'the database takes operation % of % for % of %', operation, name, done.operation_id,
        done.resource USING ERRCODE = 'MN005', HINT = 'Give mandate_operation a binary collation.';
    END IF;
    RETURN false;
  END IF;
  -- As Retention.base: the index of the age, and 330 for 100,000 operations.
  base := ((CASE WHEN days < 6 THEN 236 + 24 * days ELSE 351 + days END)::bigint * 512 + 330) << 42;
  latest := coalesce((SELECT o.operation_number FROM mandate_operation o WHERE o.resource = name
    ORDER BY o.operation_number DESC LIMIT 1), 0) + 1;
  INSERT INTO mandate_operation (resource, operation_id, operation_number, token, recorded_millis, result)
    VALUES (name, operation, latest, split_part(term, '.', 2)::bigint, base + now_millis, '');
  PERFORM mandate_internal_purge(name, base, now_millis - days * 86400000::bigint, latest);
  RETURN true;
END $$
//

-- Gives a result to the operation that mandate_once has just recorded.
CREATE OR REPLACE FUNCTION mandate_result(resource text, term text, operation text, result text) RETURNS void
LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
  name text := resource;
  given text := coalesce(result, '');
BEGIN
  IF octet_length(convert_to(given, 'UTF8')) > 4096 THEN
    RAISE EXCEPTION 'the result of operation % has more than 4096 bytes of UTF-8', operation
      USING ERRCODE = 'MN004', HINT = 'Keep it in the resource, and record its name.';
  END IF;
  PERFORM mandate_fence(name, term);
  UPDATE mandate_operation o SET result = given WHERE o.ctid = (SELECT n.ctid FROM mandate_operation n
      WHERE n.resource = name AND n.operation_id >= operation ORDER BY n.operation_id LIMIT 1)
    AND o.resource || '' = name AND o.operation_id || '' = operation
    AND o.token = split_part(term, '.', 2)::bigint AND o.result = '';
  IF NOT FOUND THEN
    RAISE EXCEPTION 'operation % of % was not begun by this term, or has a result', operation, name
      USING ERRCODE = 'MN004', HINT = 'Call mandate_result once, after mandate_once has returned true.';
  END IF;
END $$
//
