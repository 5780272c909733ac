--liquibase formatted sql
--changeset mandate:store-1
CREATE TABLE IF NOT EXISTS mandate (name STRING(32) NOT NULL, version STRING(100) NOT NULL, content BYTES(MAX) NOT NULL,
  summary STRING(200)) PRIMARY KEY (name);
