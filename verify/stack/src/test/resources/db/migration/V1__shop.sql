CREATE TABLE purchase (id BIGINT PRIMARY KEY, item TEXT NOT NULL);

-- No constraint keeps a job from doing its work twice.
CREATE TABLE done (job TEXT NOT NULL, purchase BIGINT NOT NULL);
CREATE TABLE run (job TEXT NOT NULL, slot TEXT NOT NULL);
