CREATE TABLE IF NOT EXISTS mandate_outbox (
  id VARCHAR(48) CHARACTER SET ascii COLLATE ascii_bin PRIMARY KEY,
  state SMALLINT NOT NULL,
  handler VARCHAR(100) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  due BIGINT NOT NULL,
  since BIGINT DEFAULT 0 NOT NULL,
  claimed BIGINT DEFAULT 0 NOT NULL,
  first_call BIGINT DEFAULT 0 NOT NULL,
  holder BIGINT DEFAULT 0 NOT NULL,
  attempt INT DEFAULT 0 NOT NULL,
  failures INT DEFAULT 0 NOT NULL,
  losses INT DEFAULT 0 NOT NULL,
  key_hash VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin,
  cause TEXT,
  payload MEDIUMTEXT,
  INDEX mandate_outbox_due (state, handler, due),
  UNIQUE INDEX mandate_outbox_key (key_hash)
) ENGINE = InnoDB DEFAULT CHARACTER SET utf8mb4;
