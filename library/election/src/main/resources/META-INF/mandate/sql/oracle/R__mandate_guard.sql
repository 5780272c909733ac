--liquibase formatted sql
--changeset mandate:guard-1
CREATE TABLE mandate_fence ("RESOURCE" VARCHAR2(200 CHAR) NOT NULL PRIMARY KEY, election VARCHAR2(256 CHAR) NOT NULL,
  token NUMBER(19) NOT NULL, version NUMBER(19) NOT NULL);
CREATE TABLE mandate_operation ("RESOURCE" VARCHAR2(200 CHAR) NOT NULL, operation_id VARCHAR2(200 CHAR) NOT NULL,
  operation_number NUMBER(19) NOT NULL, token NUMBER(19) NOT NULL, recorded_millis NUMBER(19) NOT NULL, result CLOB,
  PRIMARY KEY ("RESOURCE", operation_id), UNIQUE ("RESOURCE", operation_number));
