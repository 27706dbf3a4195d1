# One image for nodes, bot and tools. The first stage compiles the program and the web client; the second holds what runs.
FROM node:26-slim AS build
WORKDIR /app
COPY package.json package-lock.json ./
# The bundler's own program is an optional package. Without scripts: they would build what is not copied yet.
RUN npm ci --include=dev --include=optional --ignore-scripts --no-audit --no-fund
COPY . .
RUN node server/build/build.ts program client && \
  mkdir sdl && cp --parents server/modules/*/*.graphql sdl && \
  npm prune --omit=dev --ignore-scripts --no-audit --no-fund

FROM node:26-slim
WORKDIR /app
# As server/command-line/start/node-process.ts has them, which says why: memory stays near what the caches hold. They follow the limit of the container.
ENV INSTAFACE_DATA=/data NODE_ENV=production MALLOC_ARENA_MAX=2 NODE_COMPILE_CACHE=/app/.cache/compiled NODE_OPTIONS="--max-semi-space-size=16 --max-old-space-size-percentage=85 --v8-pool-size=1"
COPY package.json LICENSE ./
COPY schema ./schema
COPY --from=build /app/sdl ./
COPY server/operations ./server/operations
COPY --from=build /app/node_modules ./node_modules
COPY --from=build /app/dist ./dist
COPY --from=build /app/web/dist ./web/dist
# So that `docker compose exec node1 instaface status` is all there is to type.
RUN ln -s /app/server/operations/instaface /usr/local/bin/instaface && mkdir -p /data /pictures .cache /recovered/n1 /recovered/n2 /recovered/n3 /recovered/n4 /recovered/n5 && \
  chown -R node:node /data /pictures .cache /recovered
USER node
# A node that has served once leaves what it compiled to all later starts, which have no disk to leave it on. It also shows that it serves.
RUN mkdir /tmp/first; \
  instaface node --id n1 --port 0 --peer-port 0 --peers n1=127.0.0.1:1 --data /tmp/first/n1 >/tmp/first/log 2>&1 & node=$!; \
  for try in $(seq 300); do grep -q '"listening"' /tmp/first/log && break; sleep 0.1; done; \
  kill $node && wait $node && ls -d .cache/compiled/* && rm -r /tmp/first || { cat /tmp/first/log; exit 1; }
# Exports and imports that use a pipe need a place for temporary files, also where the file system of the container is read-only.
VOLUME /data /tmp
EXPOSE 4000 4100
HEALTHCHECK --interval=5s --timeout=3s --start-period=30s --retries=6 CMD ["server/operations/answers", "/health/live"]
ENTRYPOINT ["instaface"]
CMD ["node"]
