# With MySQL's default flush method, faultline leaves out power failures.
services:
  db:
    command: --transaction-isolation=SERIALIZABLE --innodb-flush-method=fsync
