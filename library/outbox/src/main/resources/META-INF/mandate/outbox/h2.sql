CREATE TABLE IF NOT EXISTS mandate_outbox (
  id VARCHAR(48) PRIMARY KEY,
  state SMALLINT NOT NULL,
  handler VARCHAR(100) NOT NULL,
  due BIGINT NOT NULL,
  since BIGINT DEFAULT 0 NOT NULL,
  claimed BIGINT DEFAULT 0 NOT NULL,
  first_call BIGINT DEFAULT 0 NOT NULL,
  holder BIGINT DEFAULT 0 NOT NULL,
  attempt INT DEFAULT 0 NOT NULL,
  failures INT DEFAULT 0 NOT NULL,
  losses INT DEFAULT 0 NOT NULL,
  cause VARCHAR,
  payload VARCHAR
);
CREATE INDEX IF NOT EXISTS mandate_outbox_due ON mandate_outbox (state, handler, due);
