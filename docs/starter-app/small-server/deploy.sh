# Runs `instaface deploy` in the folder of the app: bash small-server/deploy.sh root@SERVER...
set -eu
cd "$(dirname "$0")/.."
package=node_modules/instaface
[ -e "$package" ] || { echo 'Instaface is not installed here: run `npm install` first.' >&2; exit 1; }
exec node "$package/server/instaface.mjs" deploy "$@"
