services:
  db:
    command: --innodb-snapshot-isolation=ON --transaction-isolation=SERIALIZABLE
