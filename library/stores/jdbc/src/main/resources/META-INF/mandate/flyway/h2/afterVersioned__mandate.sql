-- Flyway runs this after the versioned migrations without recording it, so a release without Mandate starts.
CREATE TABLE IF NOT EXISTS mandate (name VARCHAR(32) NOT NULL PRIMARY KEY, version VARCHAR(100) NOT NULL,
  content VARBINARY(250000) NOT NULL, summary VARCHAR(200));
CREATE TABLE IF NOT EXISTS mandate_fence (resource VARCHAR(200) NOT NULL PRIMARY KEY,
  election VARCHAR(256) NOT NULL, token BIGINT NOT NULL, version BIGINT NOT NULL);
CREATE TABLE IF NOT EXISTS mandate_operation (resource VARCHAR(200) NOT NULL, operation_id VARCHAR(200) NOT NULL,
  operation_number BIGINT NOT NULL, token BIGINT NOT NULL, recorded_millis BIGINT NOT NULL, result TEXT NOT NULL,
  PRIMARY KEY (resource, operation_id), UNIQUE (resource, operation_number));
