# Container image for a hub. Build it from the repository root:
#   docker build --file deploy/Dockerfile --tag ctx-hub .
FROM node:26-alpine AS build
WORKDIR /src
COPY package.json package-lock.json ./
RUN npm ci --ignore-scripts
COPY . .
RUN node esbuild.mjs

FROM node:26-alpine
COPY --from=build /src/dist/ctx.js /src/dist/commands.js /src/dist/hub.js /src/dist/page-index.js /src/dist/model.js /src/dist/mirror.js /src/dist/diagrams.js /src/dist/names.js /src/dist/english-words.js /src/dist/*.wasm /src/dist/ThirdPartyNotices.txt /app/
# For mirrors. Mount a deploy key and known_hosts at /home/node/.ssh. tini reaps the helpers of a Git that has failed.
RUN apk add --no-cache git openssh-client tini
RUN install -d -o node -g node -m 0700 /data /secrets /backups
# For "docker compose exec", which skips the entrypoint.
RUN chmod +x /app/ctx.js && ln -s /app/ctx.js /usr/local/bin/ctx
USER node
ENV CTX_HUB_DATA_DIR=/data CTX_HUB_HOST=0.0.0.0
VOLUME /data
EXPOSE 9900
# A degraded hub counts as healthy, because restarting it would not help.
HEALTHCHECK --start-period=60s --interval=10s --timeout=5s CMD ["node", "/app/ctx.js", "hub", "status"]
ENTRYPOINT ["/sbin/tini", "--", "node", "/app/ctx.js", "hub"]
CMD ["start"]
