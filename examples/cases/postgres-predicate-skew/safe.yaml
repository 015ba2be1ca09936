services:
  db:
    command: postgres -c default_transaction_isolation=serializable
