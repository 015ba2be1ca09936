services:
  redis:
    image: ${REDIS8_IMAGE:-redis:8.8.0}
    command: redis-server --protected-mode no --appendonly yes --appendfsync always
    volumes: ['data:/data']

volumes:
  data:
