services:
  api:
    environment:
      FENCED: 'true'
