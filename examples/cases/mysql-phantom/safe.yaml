services:
  db:
    command: --transaction-isolation=SERIALIZABLE
