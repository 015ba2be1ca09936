CREATE TABLE IF NOT EXISTS products (id text PRIMARY KEY, stock int NOT NULL, sold int NOT NULL DEFAULT 0);

CREATE TABLE IF NOT EXISTS carts (id text PRIMARY KEY, items jsonb NOT NULL);

CREATE TABLE IF NOT EXISTS accounts (customer text, name text, balance int NOT NULL, PRIMARY KEY (customer, name));

CREATE TABLE IF NOT EXISTS orders (
  customer text,
  number int,
  shipped boolean NOT NULL DEFAULT false,
  PRIMARY KEY (customer, number)
);
CREATE TABLE IF NOT EXISTS outbox (
  customer text,
  number int,
  due timestamptz NOT NULL DEFAULT now(),
  PRIMARY KEY (customer, number)
);

CREATE TABLE IF NOT EXISTS invoices (customer text NOT NULL, number int NOT NULL);
CREATE INDEX IF NOT EXISTS invoices_by_customer ON invoices (customer);

CREATE TABLE IF NOT EXISTS charges (customer text NOT NULL, amount int NOT NULL, key text, UNIQUE (customer, key));

CREATE TABLE IF NOT EXISTS prices (product text PRIMARY KEY, price int NOT NULL, version int NOT NULL DEFAULT 1);
