services:
  store:
    environment:
      SYNCHRONOUS: EXTRA
