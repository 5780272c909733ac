-- Flyway runs this after the versioned migrations without recording it, so a release without Mandate starts.
-- It needs no right to create tables once they exist, and causes no warning then.
SET @mandate_ddl = IF(EXISTS(SELECT 1 FROM information_schema.tables
  WHERE table_schema = DATABASE() AND table_name = 'mandate'), 'DO 0',
  'CREATE TABLE IF NOT EXISTS mandate (name VARCHAR(32) NOT NULL PRIMARY KEY, version VARCHAR(100) NOT NULL,
  content MEDIUMBLOB NOT NULL, summary VARCHAR(200))');
PREPARE mandate_ddl FROM @mandate_ddl;
EXECUTE mandate_ddl;
SET @mandate_ddl = IF(EXISTS(SELECT 1 FROM information_schema.tables
  WHERE table_schema = DATABASE() AND table_name = 'mandate_fence'), 'DO 0',
  'CREATE TABLE IF NOT EXISTS mandate_fence (resource VARCHAR(200) NOT NULL PRIMARY KEY,
  election VARCHAR(256) NOT NULL, token BIGINT NOT NULL, version BIGINT NOT NULL) ENGINE=InnoDB
  CHARACTER SET utf8mb4 COLLATE utf8mb4_bin');
PREPARE mandate_ddl FROM @mandate_ddl;
EXECUTE mandate_ddl;
SET @mandate_ddl = IF(EXISTS(SELECT 1 FROM information_schema.tables
  WHERE table_schema = DATABASE() AND table_name = 'mandate_operation'), 'DO 0',
  'CREATE TABLE IF NOT EXISTS mandate_operation (resource VARCHAR(200) NOT NULL, operation_id VARCHAR(200) NOT NULL,
  operation_number BIGINT NOT NULL, token BIGINT NOT NULL, recorded_millis BIGINT NOT NULL, result TEXT NOT NULL,
  PRIMARY KEY (resource, operation_id), UNIQUE (resource, operation_number)) ENGINE=InnoDB
  CHARACTER SET utf8mb4 COLLATE utf8mb4_bin');
PREPARE mandate_ddl FROM @mandate_ddl;
EXECUTE mandate_ddl;
DEALLOCATE PREPARE mandate_ddl;
