FROM node:26-slim
WORKDIR /app
RUN npm install express@5.3.0 ioredis@6.2.0 redlock@4.2.0
