--liquibase formatted sql
--changeset mandate:store-1
IF OBJECT_ID('mandate', 'U') IS NULL CREATE TABLE mandate (name NVARCHAR(32) NOT NULL PRIMARY KEY, version NVARCHAR(100) NOT NULL,
  content VARBINARY(MAX) NOT NULL, summary NVARCHAR(200));
