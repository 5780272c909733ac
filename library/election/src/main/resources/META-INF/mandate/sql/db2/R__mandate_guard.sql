--liquibase formatted sql
--changeset mandate:guard-1
CREATE TABLE mandate_fence (resource VARCHAR(600) NOT NULL PRIMARY KEY, election VARCHAR(768) NOT NULL, token BIGINT NOT
  NULL, version BIGINT NOT NULL);
CREATE TABLE mandate_operation (resource VARCHAR(600) NOT NULL, operation_id VARCHAR(600) NOT NULL, operation_number
  BIGINT NOT NULL, token BIGINT NOT NULL, recorded_millis BIGINT NOT NULL, result VARCHAR(4096) NOT NULL, PRIMARY KEY
  (resource, operation_id), UNIQUE (resource, operation_number));
