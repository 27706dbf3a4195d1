# Builds the app on your machine, and installs it on one server after the other. It stops at the first failure.
set -eu -o pipefail
[ $# -gt 0 ] || { echo 'usage: bash small-server/deploy.sh root@SERVER...' >&2; exit 2; }
cd "$(dirname "$0")/.."
# systemd and Node read such lines differently, and systemd would log a secret after `export`.
if unclear=$(grep -nE "^[[:space:]]*export |^[A-Za-z0-9_]+=([#\\]|[^'].*[#\\]|'.*'.*#)" secrets/app.env | cut -d: -f1 | xargs); then
  echo "secrets/app.env, line $unclear: write NAME='value', without export and without a comment after it" >&2
  exit 1
fi
npm run build --if-present

private=$(mktemp -d)
trap 'rm -rf "$private"' EXIT
release=$private/app
mkdir "$release"
# As for Docker, a pattern begins at the app's folder unless it begins with **/.
sed -E 's|/$||; s|^/?|./|; s|^\./\*\*/|*/|' .dockerignore >"$private/ignored"
tar -c --exclude-from "$private/ignored" . | tar -x -C "$release"
# The packages include Node, so the server needs none.
(cd "$release" && npm install --omit=dev --include=optional --os=linux --cpu=x64 --libc=glibc --no-audit --no-fund)
tar -c secrets/{app.env,cluster-secret,database-password,tokens} | tar -x -C "$release"

for server; do
  tar -c -C "$release" . | ssh -C "$server" 'mkdir -p -m 700 /opt/instaface && cd /opt/instaface && rm -rf next && mkdir next &&
    tar -x --no-same-owner -C next && bash next/small-server/install.sh'
done
