# Replaces the commands that need root or systemd as process 1. The service runs the ExecStart of the installed unit with its
# EnvironmentFile and no other variables, and must exit with status 0 after SIGTERM. $MACHINE is the root folder of the test.

UNIT=quorate

useradd() { :; }

chown() { :; }

ssh() (eval "$2")

journalctl() { cat "$MACHINE/journal"; }

unit_setting() { sed -n "s/^$1=-\?//p" "$MACHINE/etc/systemd/system/$UNIT.service"; }

systemctl() {
  case "$*" in
  "start $UNIT" | "enable --now $UNIT")
    env -i PATH=/usr/local/bin:/usr/bin:/bin "$(cat "$(unit_setting EnvironmentFile)")" \
      sh -c "cd /; exec $(unit_setting ExecStart)" >>"$MACHINE/journal" 2>&1 &
    SERVICE=$!
    ;;
  "stop $UNIT" | "disable --now $UNIT") kill $SERVICE && wait $SERVICE ;;
  "restart $UNIT") systemctl stop $UNIT && systemctl start $UNIT ;;
  "restart nginx")
    local folders=$(printf '%s_temp_path nginx-temp; ' client_body proxy fastcgi uwsgi scgi)
    echo "daemon off; pid nginx.pid; events {} http { access_log off; $folders include etc/nginx/conf.d/*; }" >"$MACHINE/nginx.conf"
    nginx -p "$MACHINE" -e stderr -c nginx.conf &
    # nginx writes the file when it listens.
    until [ -s "$MACHINE/nginx.pid" ]; do kill -0 $! || return; sleep 0.1; done
    ;;
  *) return 1 ;;
  esac
}
