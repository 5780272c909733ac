-- Mandate's guard for programs in any language. It keeps the rules of JdbcGuard, in the same tables.
-- Programs call mandate_begin, mandate_fence, mandate_once, mandate_result and mandate_commit. The procedures named
-- mandate_internal_* may change. A message has at most 128 characters, so names stand at its end.

-- The numbers are below 32768, because some drivers read them as 16 bits with a sign.
DROP PROCEDURE IF EXISTS mandate_internal_fail
//
CREATE PROCEDURE mandate_internal_fail(kind INT, why LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin)
SQL SECURITY INVOKER
BEGIN
  DECLARE message VARCHAR(128) CHARACTER SET utf8mb4 DEFAULT LEFT(why, 128);
  CASE kind
    WHEN 1 THEN SIGNAL SQLSTATE 'MN001' SET MYSQL_ERRNO = 31001, MESSAGE_TEXT = message;
    WHEN 2 THEN SIGNAL SQLSTATE 'MN002' SET MYSQL_ERRNO = 31002, MESSAGE_TEXT = message;
    WHEN 3 THEN SIGNAL SQLSTATE 'MN003' SET MYSQL_ERRNO = 31003, MESSAGE_TEXT = message;
    WHEN 4 THEN SIGNAL SQLSTATE 'MN004' SET MYSQL_ERRNO = 31004, MESSAGE_TEXT = message;
    WHEN 5 THEN SIGNAL SQLSTATE 'MN005' SET MYSQL_ERRNO = 31005, MESSAGE_TEXT = message;
  END CASE;
END
//

-- An error does not abort the transaction here. So it is replaced by one in which the caller's further writes fail.
DROP PROCEDURE IF EXISTS mandate_internal_abort
//
CREATE PROCEDURE mandate_internal_abort()
SQL SECURITY INVOKER
BEGIN
  ROLLBACK AND NO CHAIN NO RELEASE;
  START TRANSACTION READ ONLY;
  SAVEPOINT mandate_aborted;
END
//

-- The server itself lets users with CONNECTION_ADMIN or SUPER write in spite of read_only.
DROP PROCEDURE IF EXISTS mandate_internal_require_writable
//
CREATE PROCEDURE mandate_internal_require_writable()
SQL SECURITY INVOKER
BEGIN
  IF CONCAT(@@read_only) NOT IN ('0', 'OFF') THEN
    SIGNAL SQLSTATE '25006' SET MYSQL_ERRNO = 1290,
      MESSAGE_TEXT = 'the server has read_only set, as a replica or a former primary has: connect to the primary';
  END IF;
END
//

DROP PROCEDURE IF EXISTS mandate_internal_require_name
//
CREATE PROCEDURE mandate_internal_require_name(what VARCHAR(20),
  name LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin)
SQL SECURITY INVOKER
BEGIN
  IF name IS NULL OR CHAR_LENGTH(name) NOT BETWEEN 1 AND 200
      OR name REGEXP '^[[:space:]]|[[:space:]]$|[[:cntrl:]]' THEN
    CALL mandate_internal_fail(4, CONCAT('choose ', what,
      ' of 1 to 200 characters, without control characters or outer blanks, not ', QUOTE(LEFT(name, 128))));
  END IF;
END
//

-- The fields are those of TermText.
DROP PROCEDURE IF EXISTS mandate_internal_term
//
CREATE PROCEDURE mandate_internal_term(term LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  OUT own_token BIGINT, OUT own_writer BIGINT, OUT since BIGINT, OUT lock_millis BIGINT,
  OUT own_election LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin)
SQL SECURITY INVOKER
BEGIN
  IF term IS NULL OR term NOT REGEXP '^v1[.][1-9][0-9]*([.][0-9]+){4}[.][0-9a-f]+[.][0-9a-f]*[.][0-9a-f-]*[.]end$' THEN
    CALL mandate_internal_fail(4,
      CONCAT('pass the whole value of MANDATE_TERM, which mandate run sets, not ', QUOTE(LEFT(term, 60))));
  END IF;
  SET own_token = CAST(SUBSTRING_INDEX(SUBSTRING_INDEX(term, '.', 2), '.', -1) AS SIGNED),
    own_writer = CAST(SUBSTRING_INDEX(SUBSTRING_INDEX(term, '.', 3), '.', -1) AS SIGNED),
    since = CAST(SUBSTRING_INDEX(SUBSTRING_INDEX(term, '.', 4), '.', -1) AS SIGNED),
    lock_millis = CAST(SUBSTRING_INDEX(SUBSTRING_INDEX(term, '.', 5), '.', -1) AS SIGNED),
    own_election = CONVERT(UNHEX(SUBSTRING_INDEX(SUBSTRING_INDEX(term, '.', 7), '.', -1)) USING utf8mb4);
END
//

-- As FenceVersion.of: 1 if an earlier release has written the version.
DROP PROCEDURE IF EXISTS mandate_internal_writer
//
CREATE PROCEDURE mandate_internal_writer(bits BIGINT, OUT writer BIGINT)
SQL SECURITY INVOKER
BEGIN
  SET writer = IF(bits >> 62 = 1 AND (bits >> 45) & 7 = 0
      AND (bits & 524288 > 0 OR (bits & 1048575 > 0 AND bits & 15 = 0)),
    (((bits >> 48) & 16383) << 25) | ((bits >> 20) & 33554431), 1);
END
//

-- As Fence.admit. The kind is 0 if the fence admits the term, and otherwise that of the error.
DROP PROCEDURE IF EXISTS mandate_internal_judge
//
CREATE PROCEDURE mandate_internal_judge(term LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  last_election LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin, last_token BIGINT, last_writer BIGINT,
  OUT kind INT, OUT why LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin)
SQL SECURITY INVOKER
BEGIN
  DECLARE own_token, own_writer, since, lock_millis BIGINT;
  DECLARE own_election, former LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
  DECLARE is_owner BOOLEAN;
  CALL mandate_internal_term(term, own_token, own_writer, since, lock_millis, own_election);
  SET is_owner = last_token <= 0 OR LENGTH(last_election) = 0 OR HEX(last_election) = HEX(own_election);
  SET former = SUBSTRING_INDEX(SUBSTRING_INDEX(term, '.', 9), '.', -1);
  WHILE NOT is_owner AND since > last_token AND former <> SPACE(0) DO
    -- 2f is a slash: the name is the former one, or below it.
    SET is_owner = CONCAT(LOWER(HEX(last_election)), '2f') LIKE CONCAT(SUBSTRING_INDEX(former, '-', 1), '2f%');
    SET former = SUBSTRING(former, LENGTH(SUBSTRING_INDEX(former, '-', 1)) + 2);
  END WHILE;
  SET kind = 1;
  IF NOT is_owner THEN
    SET kind = 2, why = CONCAT('give each election its own resource; election ', QUOTE(last_election), ' guards ');
  ELSEIF last_writer >> 25 <> 0 AND own_writer >> 25 NOT IN (0, last_writer >> 25) AND since <= last_token THEN
    SET why = CONCAT('stale term, see mandate move: token ', last_token, ' of another store has written to ');
  ELSEIF last_token > own_token THEN
    SET why = CONCAT('stale term, stop this work: token ', own_token, ' is smaller than ', last_token, ' of ');
  ELSEIF last_token = own_token AND last_writer <> 0 AND own_writer NOT IN (0, last_writer) THEN
    SET why = CONCAT('stale term, see mandate move: another term with token ', own_token, ' has written to ');
  ELSE
    SET kind = 0;
  END IF;
END
//

-- Reads a row in a transaction of its own. A missing row has the token 0.
DROP PROCEDURE IF EXISTS mandate_internal_look
//
CREATE PROCEDURE mandate_internal_look(name LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin, is_dirty BOOLEAN,
  OUT its_election LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin, OUT its_token BIGINT, OUT its_version BIGINT)
SQL SECURITY INVOKER
BEGIN
  DECLARE CONTINUE HANDLER FOR NOT FOUND SET its_election = SPACE(0), its_token = 0, its_version = 0;
  IF is_dirty THEN
    SET TRANSACTION ISOLATION LEVEL READ UNCOMMITTED;
  ELSE
    SET TRANSACTION ISOLATION LEVEL READ COMMITTED;
  END IF;
  START TRANSACTION;
  SELECT election, token, version INTO its_election, its_token, its_version FROM mandate_fence WHERE resource = name;
  ROLLBACK AND NO CHAIN NO RELEASE;
END
//

-- As MySqlHolderCheck: gives an earlier term's transaction 50 ms, then ends its session. Only between transactions.
DROP PROCEDURE IF EXISTS mandate_internal_evict
//
CREATE PROCEDURE mandate_internal_evict(name LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  term LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin)
SQL SECURITY INVOKER
looking: BEGIN
  DECLARE holder_row, own_election, its_election, why LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
  DECLARE own_token, own_writer, since, lock_millis, held_token, held_version BIGINT;
  DECLARE held_by, its_token, its_version, its_writer BIGINT;
  DECLARE kind, looks INT DEFAULT 0;
  -- The session has ended, or is another user's and has to be waited for.
  DECLARE CONTINUE HANDLER FOR 1094, 1095 BEGIN END;
  CALL mandate_internal_term(term, own_token, own_writer, since, lock_millis, own_election);
  SET holder_row = CONCAT(' holder ', LEFT(SHA2(name, 256), 32));
  WHILE looks < 200 DO
    CALL mandate_internal_look(holder_row, TRUE, its_election, held_token, held_version);
    IF held_token = 0 OR held_token >= own_token THEN
      LEAVE looking;
    END IF;
    CALL mandate_internal_judge(term, its_election, held_token, (held_version >> 48) << 25, kind, why);
    CALL mandate_internal_look(holder_row, FALSE, its_election, its_token, its_version);
    IF kind <> 0 OR (its_token = held_token AND its_version = held_version) THEN
      LEAVE looking;
    END IF;
    CALL mandate_internal_look(name, FALSE, its_election, its_token, its_version);
    CALL mandate_internal_writer(its_version, its_writer);
    CALL mandate_internal_judge(term, its_election, its_token, its_writer, kind, why);
    IF kind <> 0 THEN
      LEAVE looking;
    END IF;
    -- A holder's row is uncommitted if it is seen before and after a committed one that differs.
    CALL mandate_internal_look(holder_row, TRUE, its_election, its_token, its_version);
    IF looks >= 10 AND its_token = held_token AND its_version = held_version
        AND CONCAT(@@read_only) IN ('0', 'OFF') THEN
      SET held_by = (held_version >> 16) & 4294967295;
      KILL CONNECTION held_by;
    END IF;
    DO SLEEP(0.005);
    SET looks = looks + 1;
  END WHILE;
END
//

-- As FenceExpiry.taken, for a keyed lock whose fence is new, or was another store's.
DROP PROCEDURE IF EXISTS mandate_internal_expiry
//
CREATE PROCEDURE mandate_internal_expiry(name LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  own_token BIGINT, lock_millis BIGINT, is_new BOOLEAN, next_version BIGINT, may_have_snapshot BOOLEAN)
SQL SECURITY INVOKER
BEGIN
  DECLARE life_millis BIGINT DEFAULT 604800000;
  DECLARE now_millis BIGINT DEFAULT UNIX_TIMESTAMP() * 1000;
  DECLARE horizon BIGINT;
  IF lock_millis <= now_millis - 30000 THEN
    IF may_have_snapshot THEN
      -- A locking read sees past the snapshot.
      SELECT MAX(token) INTO horizon FROM mandate_fence WHERE resource = ' horizon' LOCK IN SHARE MODE;
    ELSE
      SELECT MAX(token) INTO horizon FROM mandate_fence WHERE resource = ' horizon';
    END IF;
    IF lock_millis <= horizon THEN
      CALL mandate_internal_fail(1,
        CONCAT('stale term, take the lock again: it is older than fences that were deleted, perhaps that of ', name));
    END IF;
  END IF;
  IF is_new THEN
    INSERT INTO mandate_fence (resource, election, token, version)
      VALUES (CONCAT_WS(' ', ' due', LPAD(now_millis + life_millis, 14, '0'), LPAD(life_millis, 14, '0'),
        LEFT(SHA2(CONCAT(name, own_token), 256), 16)), name, own_token, next_version);
  END IF;
END
//

-- Locks the holder's row and the fence, and tags the transaction as MySqlLock does. A missing fence gets the
-- token 0, which admits every term.
DROP PROCEDURE IF EXISTS mandate_internal_lock
//
CREATE PROCEDURE mandate_internal_lock(name LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  term LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin)
SQL SECURITY INVOKER
BEGIN
  DECLARE own_token, own_writer, since, lock_millis, tag BIGINT;
  DECLARE own_election LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
  DECLARE timeout_seconds BIGINT DEFAULT @@session.innodb_lock_wait_timeout;
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN
    SET SESSION innodb_lock_wait_timeout = timeout_seconds;
    RESIGNAL;
  END;
  CALL mandate_internal_term(term, own_token, own_writer, since, lock_millis, own_election);
  SET tag = ((own_writer >> 25) << 48) | ((CONNECTION_ID() & 4294967295) << 16);
  SET SESSION innodb_lock_wait_timeout = LEAST(timeout_seconds, 10);
  INSERT INTO mandate_fence (resource, election, token, version)
    VALUES (CONCAT(' holder ', LEFT(SHA2(name, 256), 32)), own_election, own_token, tag + 1)
    ON DUPLICATE KEY UPDATE election = own_election, token = own_token, version = tag + MOD(version + 1, 65536);
  INSERT INTO mandate_fence (resource, election, token, version) VALUES (name, own_election, 0, 0)
    ON DUPLICATE KEY UPDATE token = token;
  SET SESSION innodb_lock_wait_timeout = timeout_seconds;
END
//

DROP PROCEDURE IF EXISTS mandate_internal_conflict
//
CREATE PROCEDURE mandate_internal_conflict(name LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin)
SQL SECURITY INVOKER
BEGIN
  DECLARE message VARCHAR(128) CHARACTER SET utf8mb4 DEFAULT LEFT(
    CONCAT('run the transaction again, best at READ COMMITTED: its snapshot lacks a write to ', name), 128);
  SIGNAL SQLSTATE '40001' SET MYSQL_ERRNO = 1213, MESSAGE_TEXT = message;
END
//

-- As SnapshotCheck: fails if the snapshot lacks a write of an earlier term. The row is locked, and not yet changed.
DROP PROCEDURE IF EXISTS mandate_internal_require_snapshot
//
CREATE PROCEDURE mandate_internal_require_snapshot(name LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  last_token BIGINT, last_version BIGINT, is_taken BOOLEAN, lock_millis BIGINT, OUT is_current BOOLEAN)
SQL SECURITY INVOKER
BEGIN
  DECLARE seen_token, seen_version BIGINT DEFAULT 0;
  DECLARE is_recent BOOLEAN;
  DECLARE CONTINUE HANDLER FOR NOT FOUND BEGIN END;
  SELECT token, version INTO seen_token, seen_version FROM mandate_fence WHERE resource = name;
  SET is_current = seen_token = last_token AND seen_version = last_version;
  SET is_recent = is_current OR (seen_token = last_token AND NOT is_taken);
  IF NOT is_recent AND NOT is_taken AND lock_millis = 0 THEN
    SELECT CAST(election AS SIGNED) = seen_token AND token = last_token AND version = seen_version INTO is_recent
      FROM mandate_fence WHERE resource = CONCAT(' handover ', LEFT(SHA2(name, 256), 32)) FOR UPDATE;
  END IF;
  IF is_recent AND NOT is_current THEN
    -- The snapshot may lack writes of the term only if no earlier check has begun it.
    BEGIN
      DECLARE EXIT HANDLER FOR 1305 BEGIN END;
      RELEASE SAVEPOINT mandate_checked;
      SET is_recent = FALSE;
    END;
  END IF;
  IF NOT is_recent THEN
    CALL mandate_internal_conflict(name);
  END IF;
END
//

DROP PROCEDURE IF EXISTS mandate_internal_require_engine
//
CREATE PROCEDURE mandate_internal_require_engine()
SQL SECURITY INVOKER
BEGIN
  DECLARE unsafe LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
  SELECT MIN(table_name) INTO unsafe FROM information_schema.tables WHERE table_schema = DATABASE()
    AND table_name IN ('mandate_fence', 'mandate_operation')
    AND LOWER(engine) IN ('myisam', 'mrg_myisam', 'aria', 'memory', 'csv', 'archive', 'blackhole');
  IF unsafe IS NOT NULL THEN
    CALL mandate_internal_fail(5, CONCAT('a table has no transactions: run ALTER TABLE ', unsafe, ' ENGINE=InnoDB'));
  END IF;
END
//

-- Locks the rows, and reads the fence.
DROP PROCEDURE IF EXISTS mandate_internal_read
//
CREATE PROCEDURE mandate_internal_read(name LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  term LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin, OUT last_token BIGINT, OUT last_version BIGINT,
  OUT last_writer BIGINT)
SQL SECURITY INVOKER
BEGIN
  DECLARE last_election, why LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
  DECLARE kind INT;
  BEGIN
    -- The transaction fails anyway, so it can be given up for a look at the holder. The next try finds the row free.
    DECLARE EXIT HANDLER FOR 1205 BEGIN
      ROLLBACK AND NO CHAIN NO RELEASE;
      CALL mandate_internal_evict(name, term);
      SET why = LEFT(CONCAT('try again, by mandate_begin; it ends a stale session if both have one user. ',
        'Still locked: ', name), 128);
      SIGNAL SQLSTATE 'HY000' SET MYSQL_ERRNO = 1205, MESSAGE_TEXT = why;
    END;
    CALL mandate_internal_lock(name, term);
  END;
  BEGIN
    DECLARE EXIT HANDLER FOR NOT FOUND CALL mandate_internal_fail(5,
      CONCAT('give mandate_fence the collation utf8mb4_bin: it takes another resource for ', name));
    SELECT election, token, version INTO last_election, last_token, last_version FROM mandate_fence
      WHERE resource = name FOR UPDATE;
  END;
  CALL mandate_internal_writer(last_version, last_writer);
  CALL mandate_internal_judge(term, last_election, last_token, last_writer, kind, why);
  IF kind <> 0 THEN
    CALL mandate_internal_fail(kind, CONCAT(why, name));
  END IF;
END
//

DROP PROCEDURE IF EXISTS mandate_internal_pass
//
CREATE PROCEDURE mandate_internal_pass(name LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  term LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin, may_have_snapshot BOOLEAN)
SQL SECURITY INVOKER
BEGIN
  DECLARE own_token, own_writer, since, lock_millis, last_token, last_version, last_writer, low, next_version BIGINT;
  DECLARE own_election LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
  DECLARE is_taken, is_current BOOLEAN DEFAULT FALSE;
  -- Under innodb_snapshot_isolation, MariaDB refuses an old snapshot itself, with the state of a general error.
  DECLARE EXIT HANDLER FOR 1020 CALL mandate_internal_conflict(name);
  CALL mandate_internal_require_name('a resource', name);
  CALL mandate_internal_term(term, own_token, own_writer, since, lock_millis, own_election);
  BEGIN
    -- Outside a transaction a savepoint is gone at once.
    DECLARE EXIT HANDLER FOR 1305 CALL mandate_internal_fail(3,
      CONCAT('outside a transaction a fence protects nothing: call mandate_begin for ', name));
    SAVEPOINT mandate_probe;
    RELEASE SAVEPOINT mandate_probe;
  END;
  CALL mandate_internal_require_writable();
  SAVEPOINT mandate_probe;
  CALL mandate_internal_read(name, term, last_token, last_version, last_writer);
  SET is_taken = last_token <> own_token OR last_writer <> own_writer;
  IF is_taken THEN
    CALL mandate_internal_require_engine();
  END IF;
  IF last_token > 0 AND (is_taken OR may_have_snapshot) THEN
    CALL mandate_internal_require_snapshot(name, last_token, last_version, is_taken, lock_millis, is_current);
    -- If the checks were the transaction's first reads, this ends their snapshot, too old for a later fence.
    ROLLBACK TO SAVEPOINT mandate_probe;
    CALL mandate_internal_read(name, term, last_token, last_version, last_writer);
  END IF;
  RELEASE SAVEPOINT mandate_probe;
  -- On MySQL, the look at the engine of a new fence has begun a snapshot too.
  IF (is_current AND may_have_snapshot) OR last_token = 0 THEN
    SAVEPOINT mandate_checked;
  END IF;
  SET is_taken = last_token <> own_token OR last_writer <> own_writer;
  -- As FenceVersion: every write changes the low bits, and the mark of an enclosing write stays.
  SET low = last_version & 1048575;
  SET low = IF(low >= 524288 AND NOT is_taken AND may_have_snapshot, (low & 1048560) | ((low + 1) & 15),
    (MOD(low >> 4, 32767) + 1) << 4);
  SET next_version = (1 << 62) | ((own_writer >> 25) << 48) | ((own_writer & 33554431) << 20) | low;
  IF is_taken THEN
    IF lock_millis = 0 THEN
      INSERT INTO mandate_fence (resource, election, token, version)
        VALUES (CONCAT(' handover ', LEFT(SHA2(name, 256), 32)), last_token, own_token, last_version)
        ON DUPLICATE KEY UPDATE election = last_token, token = own_token, version = last_version;
    ELSEIF last_token = 0 OR last_writer >> 25 <> own_writer >> 25 THEN
      CALL mandate_internal_expiry(name, own_token, lock_millis, last_token = 0, next_version, may_have_snapshot);
    END IF;
  END IF;
  UPDATE mandate_fence SET election = own_election, token = own_token, version = next_version WHERE resource = name;
END
//

-- Refuses a stale term, or shuts out earlier terms and locks the resource until the caller's transaction ends.
DROP PROCEDURE IF EXISTS mandate_fence
//
CREATE PROCEDURE mandate_fence(name LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  term LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin)
SQL SECURITY INVOKER
BEGIN
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN CALL mandate_internal_abort(); RESIGNAL; END;
  CALL mandate_internal_pass(name, term, TRUE);
  SAVEPOINT mandate_fenced;
END
//

-- As START TRANSACTION and mandate_fence, but ends the transaction of a frozen predecessor first. It refuses an open
-- transaction, which START TRANSACTION would commit with any unguarded or unfinished writes.
DROP PROCEDURE IF EXISTS mandate_begin
//
CREATE PROCEDURE mandate_begin(name LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  term LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin)
SQL SECURITY INVOKER
BEGIN
  DECLARE tries INT DEFAULT 0;
  DECLARE has_passed BOOLEAN DEFAULT FALSE;
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN CALL mandate_internal_abort(); RESIGNAL; END;
  BEGIN
    DECLARE EXIT HANDLER FOR 1305 BEGIN END;
    RELEASE SAVEPOINT mandate_aborted;
    ROLLBACK AND NO CHAIN NO RELEASE;
  END;
  CALL mandate_internal_require_name('a resource', name);
  BEGIN
    -- The look for a predecessor sets an isolation level, which fails within a transaction.
    DECLARE EXIT HANDLER FOR 1568 CALL mandate_internal_fail(3,
      CONCAT('rolled back an open transaction: end it before mandate_begin, or call mandate_fence in it, for ', name));
    CALL mandate_internal_evict(name, term);
  END;
  REPEAT
    -- Writers that wait for a new fence deadlock if its creator rolls back. This transaction has nothing to lose.
    BEGIN
      DECLARE EXIT HANDLER FOR 1213 IF tries = 10 THEN RESIGNAL; END IF;
      SET tries = tries + 1;
      START TRANSACTION;
      CALL mandate_internal_pass(name, term, FALSE);
      SET has_passed = TRUE;
    END;
  UNTIL has_passed END REPEAT;
  SAVEPOINT mandate_fenced;
END
//

-- Commits if this is still the transaction that passed the fence, and otherwise rolls back.
DROP PROCEDURE IF EXISTS mandate_commit
//
CREATE PROCEDURE mandate_commit()
SQL SECURITY INVOKER
BEGIN
  DECLARE EXIT HANDLER FOR 1305 BEGIN
    ROLLBACK AND NO CHAIN NO RELEASE;
    CALL mandate_internal_fail(3,
      'rolled back: the transaction did not call mandate_begin, or lost its fence by an error; run it from that call');
  END;
  DECLARE EXIT HANDLER FOR 1290 BEGIN ROLLBACK AND NO CHAIN NO RELEASE; RESIGNAL; END;
  RELEASE SAVEPOINT mandate_fenced;
  CALL mandate_internal_require_writable();
  COMMIT AND NO CHAIN NO RELEASE;
END
//

-- As MySqlOperations: reads the operation after a number as last committed. MIN takes one step into the index,
-- on MariaDB only if the type of the name is no longer than that of the column.
DROP PROCEDURE IF EXISTS mandate_internal_next
//
CREATE PROCEDURE mandate_internal_next(name VARCHAR(200) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin, above BIGINT,
  OUT its_number BIGINT, OUT its_millis BIGINT, OUT its_id LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin)
SQL SECURITY INVOKER
BEGIN
  SELECT MIN(operation_number) INTO its_number FROM mandate_operation WHERE resource = name AND operation_number > above
    FOR UPDATE;
  SELECT recorded_millis, operation_id INTO its_millis, its_id FROM mandate_operation
    WHERE resource = name AND operation_number = its_number FOR UPDATE;
END
//

-- As OperationPurge, but only for operations with the caller's own retention. It deletes by primary key.
DROP PROCEDURE IF EXISTS mandate_internal_purge
//
CREATE PROCEDURE mandate_internal_purge(name LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  base BIGINT, before_millis BIGINT, latest BIGINT)
SQL SECURITY INVOKER
BEGIN
  DECLARE times BIGINT DEFAULT 1 << 42;
  DECLARE place, its_millis, stop BIGINT;
  DECLARE its_id LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
  CALL mandate_internal_next(name, 0, place, its_millis, its_id);
  IF place <= latest - 100000 OR MOD(its_millis, times) < before_millis THEN
    IF its_millis DIV times <> base DIV times AND latest - place > 100 THEN
      -- No index finds our operations behind those with another retention, so each purge tries another place.
      CALL mandate_internal_next(name, place - 1 + FLOOR(RAND() * (latest - place)), place, its_millis, its_id);
    END IF;
    SET stop = LEAST(place + 100, latest);
    WHILE place < stop DO
      IF its_millis DIV times = base DIV times THEN
        IF place <= latest - 100000 OR its_millis < base + before_millis THEN
          DELETE FROM mandate_operation WHERE resource = name AND operation_id = its_id;
        ELSE
          SET stop = place;
        END IF;
      END IF;
      CALL mandate_internal_next(name, place, place, its_millis, its_id);
    END WHILE;
  END IF;
END
//

-- As MySqlOperations.find: two temporary rows keep the locks of the reads within the resource. The latest number is
-- NULL if the operation was done before, and 0 if the resource has none.
DROP PROCEDURE IF EXISTS mandate_internal_latest
//
CREATE PROCEDURE mandate_internal_latest(name VARCHAR(200) CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  operation LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin, OUT latest BIGINT)
SQL SECURITY INVOKER
BEGIN
  DECLARE pair BIGINT DEFAULT TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6));
  DECLARE lower_number BIGINT DEFAULT pair - 9223372036854775807;
  DECLARE upper_number BIGINT DEFAULT 9223372036854775807 - pair;
  DECLARE its_millis BIGINT;
  DECLARE its_id LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
  DECLARE EXIT HANDLER FOR 1062 BEGIN
    SELECT MIN(operation_id) INTO its_id FROM mandate_operation WHERE resource = name AND operation_id = operation
      FOR UPDATE;
    IF NOT its_id <=> operation THEN
      CALL mandate_internal_fail(5,
        CONCAT('give mandate_operation the collation utf8mb4_bin: it takes another operation for ', operation));
    END IF;
  END;
  INSERT INTO mandate_operation (resource, operation_id, operation_number, token, recorded_millis, result)
    VALUES (name, operation, lower_number, 0, 0, SPACE(0)), (name, ' bracket', upper_number, 0, 0, SPACE(0));
  CALL mandate_internal_next(name, lower_number, latest, its_millis, its_id);
  IF latest = upper_number THEN
    SET latest = 0;
  ELSE
    SELECT MAX(operation_number) INTO latest FROM mandate_operation WHERE resource = name
      AND operation_number < upper_number FOR UPDATE;
  END IF;
  DELETE FROM mandate_operation WHERE resource = name AND operation_id = ' bracket';
  DELETE FROM mandate_operation WHERE resource = name AND operation_id = operation;
END
//

-- Passes the fence. Sets is_first to false if the operation was done before; otherwise records it.
DROP PROCEDURE IF EXISTS mandate_once
//
CREATE PROCEDURE mandate_once(name LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  term LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  operation LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin, days BIGINT, OUT is_first BOOLEAN)
SQL SECURITY INVOKER
BEGIN
  DECLARE now_millis BIGINT DEFAULT UNIX_TIMESTAMP() * 1000;
  DECLARE base, latest BIGINT;
  DECLARE may_delete BOOLEAN DEFAULT TRUE;
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN CALL mandate_internal_abort(); RESIGNAL; END;
  CALL mandate_internal_require_name('an operation id', operation);
  IF days IS NULL OR days NOT BETWEEN 1 AND 3653 THEN
    CALL mandate_internal_fail(4, CONCAT('choose a retention of 1 to 3653 days, not ', QUOTE(days)));
  END IF;
  CALL mandate_internal_pass(name, term, TRUE);
  BEGIN
    DECLARE EXIT HANDLER FOR 1142 SET may_delete = FALSE;
    DELETE FROM mandate_operation WHERE resource = name AND 1 = 0;
  END;
  IF may_delete THEN
    CALL mandate_internal_latest(name, operation, latest);
  ELSE
    SELECT COUNT(*) = 0 INTO is_first FROM mandate_operation WHERE resource = name AND operation_id = operation;
    SELECT IF(is_first, COALESCE(MAX(operation_number), 0), NULL) INTO latest FROM mandate_operation
      WHERE resource = name;
  END IF;
  SET is_first = latest IS NOT NULL, latest = latest + 1;
  IF is_first THEN BEGIN
    -- Without the right to delete, the reads above came from the snapshot, and the keys catch what it lacks.
    DECLARE EXIT HANDLER FOR 1062 SIGNAL SQLSTATE '40001' SET MYSQL_ERRNO = 1213, MESSAGE_TEXT =
      'run the transaction again, and read nothing before the fence; mandate_operation needs the collation utf8mb4_bin';
    -- As Retention.base: the index of the age, and 330 for 100,000 operations.
    SET base = (IF(days < 6, 236 + 24 * days, 351 + days) * 512 + 330) << 42;
    INSERT INTO mandate_operation (resource, operation_id, operation_number, token, recorded_millis, result)
      VALUES (name, operation, latest, CAST(SUBSTRING_INDEX(SUBSTRING_INDEX(term, '.', 2), '.', -1) AS SIGNED),
        base + now_millis, SPACE(0));
    IF may_delete THEN
      CALL mandate_internal_purge(name, base, now_millis - days * 86400000, latest);
    ELSE
      SIGNAL SQLSTATE '01000' SET MESSAGE_TEXT = 'table mandate_operation grows: GRANT DELETE on it to this user';
    END IF;
  END; END IF;
END
//

-- Gives a result to the operation that mandate_once has just recorded.
DROP PROCEDURE IF EXISTS mandate_result
//
CREATE PROCEDURE mandate_result(name LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  term LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  operation LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  given LONGTEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin)
SQL SECURITY INVOKER
BEGIN
  DECLARE begun INT;
  DECLARE EXIT HANDLER FOR SQLEXCEPTION BEGIN CALL mandate_internal_abort(); RESIGNAL; END;
  IF LENGTH(given) > 4096 THEN
    CALL mandate_internal_fail(4, CONCAT_WS(' ', 'record a result of at most 4096 bytes of UTF-8 for', operation));
  END IF;
  CALL mandate_internal_pass(name, term, TRUE);
  SELECT COUNT(*) INTO begun FROM mandate_operation WHERE resource = name AND operation_id = operation
    AND token = CAST(SUBSTRING_INDEX(SUBSTRING_INDEX(term, '.', 2), '.', -1) AS SIGNED) AND LENGTH(result) = 0;
  IF begun = 0 THEN
    CALL mandate_internal_fail(4,
      CONCAT_WS(' ', 'call mandate_result once, after mandate_once has begun the operation', operation));
  END IF;
  UPDATE mandate_operation SET result = COALESCE(given, SPACE(0)) WHERE resource = name AND operation_id = operation;
END
//
