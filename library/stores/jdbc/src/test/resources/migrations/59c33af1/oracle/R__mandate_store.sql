--liquibase formatted sql
--changeset mandate:store-1 endDelimiter:/
--validCheckSum: any
BEGIN
  EXECUTE IMMEDIATE 'CREATE TABLE mandate (name VARCHAR(32) NOT NULL PRIMARY KEY, version VARCHAR(100) NOT NULL,
    content BLOB NOT NULL, summary VARCHAR(200))';
EXCEPTION WHEN OTHERS THEN
  IF SQLCODE <> -955 THEN RAISE; END IF;
END;
/
