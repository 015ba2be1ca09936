services:
  store:
    image: ${PYTHON_IMAGE:-python:3}
    command: python3 /server.py
    init: true
    environment:
      SYNCHRONOUS: FULL
    expose: [8080]
    volumes: ['./server.py:/server.py:ro', 'data:/data']

volumes:
  data:
