-- Instances may start together.
SELECT pg_advisory_lock(1);
-- Without a unique key, so that a second run of a slot would show.
CREATE TABLE IF NOT EXISTS billing_run (slot timestamptz NOT NULL, instance text NOT NULL, token bigint NOT NULL);
CREATE TABLE IF NOT EXISTS payment (slot timestamptz NOT NULL);
SELECT pg_advisory_unlock(1);
