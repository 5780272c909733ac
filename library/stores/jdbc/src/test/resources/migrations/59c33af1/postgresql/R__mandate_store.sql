--liquibase formatted sql
--changeset mandate:store-1
CREATE TABLE IF NOT EXISTS mandate (name VARCHAR(32) NOT NULL PRIMARY KEY, version VARCHAR(100) NOT NULL,
  content BYTEA NOT NULL, summary VARCHAR(200));
