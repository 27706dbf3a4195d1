# Builds the app on your machine, and installs it on one server after the other. It stops at the first failure.
set -eu -o pipefail
[ $# -gt 0 ] || { echo 'usage: bash small-server/deploy.sh root@SERVER...' >&2; exit 2; }
cd "$(dirname "$0")/.."
npm run build --if-present

private=$(mktemp -d)
trap 'rm -rf "$private"' EXIT
release=$private/app
mkdir "$release"
tar -c --exclude-from .dockerignore . | tar -x -C "$release"
# The packages include Node, so the server needs none.
(cd "$release" && npm install --omit=dev --include=optional --os=linux --cpu=x64 --libc=glibc --no-audit --no-fund)
tar -c secrets/{app.env,cluster-secret,database-password,tokens} | tar -x -C "$release"

for server; do
  tar -c -C "$release" . | ssh -C "$server" 'mkdir -p -m 700 /opt/instaface && cd /opt/instaface && rm -rf next && mkdir next &&
    tar -x --no-same-owner -C next && bash next/small-server/install.sh'
done
