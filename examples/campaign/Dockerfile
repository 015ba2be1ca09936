# The checkout under test, for compose.yaml and kubernetes.yaml. Build it at the top of the project:
#   docker build -f campaign/Dockerfile --build-arg REVISION="$(git rev-parse HEAD)" -t IMAGE .
ARG NODE_IMAGE=node:26
FROM ${NODE_IMAGE}
WORKDIR /checkout
COPY . .
RUN npm ci
# Build or install your system here.

ARG REVISION
ENV FAULTLINE_REVISION=${REVISION:?}
ENV PATH=/checkout/node_modules/.bin:$PATH
USER 1000:1000
ENTRYPOINT ["faultline"]
