--liquibase formatted sql
--changeset mandate:guard-1
IF OBJECT_ID('mandate_fence', 'U') IS NULL CREATE TABLE mandate_fence (resource NVARCHAR(200) COLLATE
  Latin1_General_100_BIN2 NOT NULL PRIMARY KEY, election NVARCHAR(256) COLLATE Latin1_General_100_BIN2 NOT NULL, token
  BIGINT NOT NULL, version BIGINT NOT NULL);
IF OBJECT_ID('mandate_operation', 'U') IS NULL CREATE TABLE mandate_operation (resource NVARCHAR(200) COLLATE
  Latin1_General_100_BIN2 NOT NULL, operation_id NVARCHAR(200) COLLATE Latin1_General_100_BIN2 NOT NULL,
  operation_number BIGINT NOT NULL, token BIGINT NOT NULL, recorded_millis BIGINT NOT NULL, result NVARCHAR(MAX) NOT
  NULL, PRIMARY KEY (resource, operation_id), UNIQUE (resource, operation_number));
