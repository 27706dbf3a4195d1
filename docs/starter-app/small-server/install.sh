# deploy.sh runs this on the server, as root. It checks the app in /opt/instaface/next, and then replaces the running one.
set -eu -o pipefail
cd /opt/instaface

id instaface >/dev/null 2>&1 || useradd --system --user-group --home-dir /var/lib/instaface --shell /usr/sbin/nologin instaface
install -d -m 700 -o instaface -g instaface /var/lib/instaface{,/data,/archive,/backups}
install -d -m 750 -g instaface /opt/instaface
[ -e /etc/instaface.env ] || install -m 640 -g instaface /dev/null /etc/instaface.env
# The node can read the app and its secrets, but not change them.
chmod u+x next/small-server/instaface.sh
chown -R root:instaface next
chmod -R u=rwX,g=rX,o= next

host=$(sed -n 's/^INSTAFACE_HOST=//p' /etc/instaface.env)
url=http://${host:-127.0.0.1}:4000
is_ready() { curl --fail --silent --max-time 5 --output /dev/null "$url/health/ready"; }
has() { systemctl is-enabled --quiet "$1" 2>/dev/null; }
start_app() {
  install -m 644 app/small-server/*.service /etc/systemd/system
  systemctl daemon-reload
  if has instaface; then systemctl start instaface; fi
}

if is_ready; then
  # The checks need the memory of the backup.
  trap 'if systemctl is-active --quiet instaface; then systemctl start instaface-backup; fi' EXIT
  systemctl stop instaface-backup
  next/small-server/instaface.sh check --url "$url"
  next/small-server/instaface.sh doctor
else
  next/small-server/instaface.sh check
fi
if has caddy; then runuser -u caddy -- caddy validate --adapter caddyfile --config - <next/small-server/Caddyfile >/dev/null; fi

# A running node loads parts of its package later, so it stops first.
if [ -e /etc/systemd/system/instaface.service ]; then systemctl stop instaface instaface-backup; fi
rm -rf old
if [ -e app ]; then mv app old; fi
mv next app
ln -sf /opt/instaface/app/small-server/instaface.sh /usr/local/bin/instaface
start_app

if has caddy && ! cmp --silent app/small-server/Caddyfile /etc/caddy/Caddyfile; then
  install -m 644 app/small-server/Caddyfile /etc/caddy
  # Debian's service does not restart by itself.
  mkdir -p /etc/systemd/system/caddy.service.d
  printf '[Service]\nRestart=always\nRestartSec=2\n' >/etc/systemd/system/caddy.service.d/restart.conf
  systemctl daemon-reload
  systemctl restart caddy
fi

has instaface || { rm -rf old; echo 'The app is installed. Its service is not enabled.'; exit; }
until is_ready; do
  if [ "$(systemctl show --property NRestarts --value instaface)" != 0 ] || [ $SECONDS -gt 600 ]; then
    journalctl --unit instaface --lines 20 --no-pager >&2
    echo 'The node has not become ready.' >&2
    if [ -e old ]; then
      systemctl stop instaface instaface-backup
      mv app next && mv old app
      start_app
      echo 'The former version starts again.' >&2
    fi
    exit 1
  fi
  sleep 1
done
rm -rf old
echo 'The node is ready.'
