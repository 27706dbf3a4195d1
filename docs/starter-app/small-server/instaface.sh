#!/bin/bash
# The command `instaface` on the server. It runs as the user of the node, with its settings and the operator's token.
set -eu
cd "$(dirname "$(readlink -f "$0")")/.."
[ "$(id -un)" = instaface ] || exec /usr/sbin/runuser -u instaface -- small-server/instaface.sh "$@"
umask 077
# The check of a new version needs a token that the running one knows.
tokens=/opt/instaface/app/secrets/tokens
[ ! -e $tokens ] || export INSTAFACE_TOKEN=$(awk '$1 == "operate" { print $2; exit }' $tokens)
# This starts a second process, which also has the settings that Node reads only at its start, such as NODE_EXTRA_CA_CERTS.
exec node_modules/.bin/node --env-file={small-server/node.env,secrets/app.env,/etc/instaface.env} \
  node_modules/instaface/server/instaface.mjs "$@"
