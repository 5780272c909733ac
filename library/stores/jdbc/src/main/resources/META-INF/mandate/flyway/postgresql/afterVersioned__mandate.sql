-- Flyway runs this after the versioned migrations without recording it, so a release without Mandate starts.
-- It needs no right to create tables once they exist, and the lock orders instances that start together.
DO $$
BEGIN
  PERFORM pg_advisory_xact_lock(hashtext('mandate tables'));
  IF to_regclass(quote_ident(current_schema()) || '.mandate') IS NULL THEN
    CREATE TABLE IF NOT EXISTS mandate (name VARCHAR(32) NOT NULL PRIMARY KEY, version VARCHAR(100) NOT NULL,
      content BYTEA NOT NULL, summary VARCHAR(200));
  END IF;
  IF to_regclass(quote_ident(current_schema()) || '.mandate_fence') IS NULL THEN
    CREATE TABLE IF NOT EXISTS mandate_fence (resource VARCHAR(200) NOT NULL PRIMARY KEY,
      election VARCHAR(256) NOT NULL, token BIGINT NOT NULL, version BIGINT NOT NULL);
  END IF;
  IF to_regclass(quote_ident(current_schema()) || '.mandate_operation') IS NULL THEN
    CREATE TABLE IF NOT EXISTS mandate_operation (resource VARCHAR(200) NOT NULL, operation_id VARCHAR(200) NOT NULL,
      operation_number BIGINT NOT NULL, token BIGINT NOT NULL, recorded_millis BIGINT NOT NULL, result TEXT NOT NULL,
      PRIMARY KEY (resource, operation_id), UNIQUE (resource, operation_number));
  END IF;
END
$$;
