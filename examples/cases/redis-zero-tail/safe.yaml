services:
  redis:
    command: >
      redis-server --protected-mode no --appendonly yes --appendfsync always --aof-load-corrupt-tail-max-size 1000000
