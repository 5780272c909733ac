-- liquibase formatted sql
-- changeset mandate:guard-1
CREATE TABLE IF NOT EXISTS mandate_fence (resource VARCHAR(200) NOT NULL PRIMARY KEY, election VARCHAR(256) NOT NULL,
  token BIGINT NOT NULL, version BIGINT NOT NULL) ENGINE=InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
CREATE TABLE IF NOT EXISTS mandate_operation (resource VARCHAR(200) NOT NULL, operation_id VARCHAR(200) NOT NULL,
  operation_number BIGINT NOT NULL, token BIGINT NOT NULL, recorded_millis BIGINT NOT NULL, result TEXT NOT NULL,
  PRIMARY KEY (resource, operation_id), UNIQUE (resource, operation_number)) ENGINE=InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
