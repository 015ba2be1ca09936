FROM node:26
WORKDIR /app
RUN npm install @vendure/core@3.7.3 pg@8.23.1
