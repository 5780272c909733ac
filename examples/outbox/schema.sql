-- An application inserts (topic, key, payload) in the transaction that changes its own tables.
CREATE TABLE outbox (
  id      BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  topic   VARCHAR(249) NOT NULL,
  key     VARCHAR(200) NOT NULL,
  -- A row that Kafka refuses would hold up its partition, and a batch must fit into one guarded write.
  payload TEXT NOT NULL CHECK (octet_length(payload) <= 500000),
  -- 4 is Relay.PARTITIONS. All rows of a key have one relay, which keeps their order.
  part    INTEGER NOT NULL GENERATED ALWAYS AS (get_byte(decode(md5(key), 'hex'), 0) % 4) STORED,
  -- Set by the relay before it sends the row.
  batch   UUID
);
CREATE INDEX outbox_waiting ON outbox (part, id);
CREATE INDEX outbox_claimed ON outbox (part) WHERE batch IS NOT NULL;
