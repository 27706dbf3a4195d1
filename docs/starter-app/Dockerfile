# One image for all nodes: Instaface, the schema, the functions and their packages, and the pages.
FROM node:26-slim AS base
# The folder that `npm run build` writes your pages to, such as "web/dist". Leave it empty if the app has no pages.
ENV INSTAFACE_PAGES=""
WORKDIR /app
COPY package*.json pnpm-*.yaml yarn.lock* .yarnrc.yml* *.tgz ./
# npm refuses an app that demands pnpm. `prepare` and husky are for development.
RUN npm pkg delete devEngines scripts.prepare --force \
  $(grep -Eq '"postinstall": *"husky( install)?"' package.json && echo scripts.postinstall)
# This script installs what the lock file names.
RUN echo 'if [ -f pnpm-lock.yaml ]; then npx --yes pnpm install --no-frozen-lockfile --config.node-linker=hoisted ${1:+--prod}; \
  elif [ -f yarn.lock ] && [ ! -f package-lock.json ]; then export YARN_IGNORE_PATH=1 YARN_NODE_LINKER=node-modules; \
  npx --yes --package @yarnpkg/cli-dist@4 -c "yarn install --mode=update-lockfile && yarn workspaces focus ${1:+--production}"; \
  else npm install --no-audit --no-fund ${1:+--omit=dev}; fi' > ../install.sh

# This stage builds the pages. Its packages stay out of the image.
FROM base AS build
RUN [ -z "$INSTAFACE_PAGES" ] || sh ../install.sh
COPY . .
RUN [ -z "$INSTAFACE_PAGES" ] || { npm run build --if-present --force && { [ -f "$INSTAFACE_PAGES/200.html" ] || ls "$INSTAFACE_PAGES/index.html"; } && rm -rf node_modules; }

FROM base
# The folders are for volumes, which take over their owner.
RUN sh ../install.sh production && rm -rf ~/.npm ~/.cache ~/.local ~/.yarn \
  && install -d -o node -g node /data /pictures /archive /backups /nodes /nodes/n1 /nodes/n2 /nodes/n3
ENV INSTAFACE_DATA=/data INSTAFACE_HOST=0.0.0.0 INSTAFACE_PORT=4000 INSTAFACE_READY_PORT=4200 INSTAFACE_PEER_HOST=0.0.0.0 \
  PATH=/app/node_modules/.bin:$PATH NODE_ENV=production
# These keep the memory of a node near what its caches hold, and within the limit of the container.
ENV MALLOC_ARENA_MAX=2 NODE_OPTIONS="--max-semi-space-size=16 --max-old-space-size-percentage=85 --v8-pool-size=1"
USER node
# Healthy means ready, so a rolling restart can wait for it. A node may take minutes to warm up. The image has no curl.
HEALTHCHECK --interval=2s --timeout=10s --start-period=10m --retries=15 CMD ["bash", "-c", \
  "exec 3<>/dev/tcp/$INSTAFACE_HOST/$INSTAFACE_PORT && printf 'GET /health/ready HTTP/1.0\\r\\nHost: localhost\\r\\n\\r\\n' >&3 && head -1 <&3 | grep 200"]
ENTRYPOINT ["node", "node_modules/instaface/dist/instaface.js"]
CMD ["node"]
COPY --from=build --chown=node:node /app .
# The build fails if a node would not start with the schema and the functions.
RUN instaface check
