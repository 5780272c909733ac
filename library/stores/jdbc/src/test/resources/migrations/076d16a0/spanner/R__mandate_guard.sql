--liquibase formatted sql
--changeset mandate:guard-1
CREATE TABLE IF NOT EXISTS mandate_fence (resource STRING(200) NOT NULL, election STRING(256) NOT NULL, token INT64 NOT
  NULL, version INT64 NOT NULL) PRIMARY KEY (resource);
CREATE TABLE IF NOT EXISTS mandate_operation (resource STRING(200) NOT NULL, operation_id STRING(200) NOT NULL,
  operation_number INT64 NOT NULL, token INT64 NOT NULL, recorded_millis INT64 NOT NULL, result STRING(MAX) NOT NULL)
  PRIMARY KEY (resource, operation_id);
CREATE UNIQUE INDEX IF NOT EXISTS mandate_operation_number ON mandate_operation (resource, operation_number);
