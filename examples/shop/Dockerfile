FROM node:26-slim
WORKDIR /app
COPY package.json .
RUN npm install --omit=dev
COPY *.js schema.sql ./
COPY features features
USER node
CMD ["node", "api.js"]
