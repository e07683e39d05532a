# Replaces SSH, root and systemd. Each machine is a folder below $MACHINES, named after its address. All of them share the
# package that the workstation has installed. Services and `runuser` get the system's Node.

SYSTEM_PATH=$MACHINES/usr/local/bin:$(dirname "$(command -v node)"):/usr/bin:/bin

on_machine() { sed -E "s#/(etc|var|root)/#$MACHINE&#g"; }

ssh() (
  MACHINE=$MACHINES/${1#root@}
  npm() { test -f "${!#}"; }
  eval "$(on_machine <<<"$2")"
)

scp() (
  target=${!#}
  host=${target%%:*}
  MACHINE=$MACHINES/${host#root@}
  cp -r "$2" "$MACHINE${target#*:}" || exit
  if [[ $target == *.properties ]]; then on_machine <"$2" >"$MACHINE${target#*:}"; fi
)

useradd() { :; }

chown() { :; }

runuser() { PATH=$SYSTEM_PATH "${@:4}"; }

journalctl() { cat "$MACHINE/journal"; }

# A service must exit with status 0 after SIGTERM.
systemctl() {
  case "$*" in
  "start quorate-controller" | "enable --now quorate-controller")
    if [ -f "$MACHINE/pid" ] && [ ! -s "$MACHINE/status" ]; then return; fi
    local command=$(sed -n "s#^ExecStart=#$MACHINES#p" "$MACHINE/etc/systemd/system/quorate-controller.service" | on_machine)
    rm -f "$MACHINE/status"
    (
      env -i PATH="$SYSTEM_PATH" $command &
      echo $! >"$MACHINE/pid"
      wait $!
      echo $? >"$MACHINE/status"
    ) >>"$MACHINE/journal" 2>&1 &
    ;;
  "stop quorate-controller")
    [ -f "$MACHINE/pid" ] && [ ! -s "$MACHINE/status" ] || return 1
    kill "$(cat "$MACHINE/pid")" || return
    until [ -s "$MACHINE/status" ]; do sleep 0.1; done
    return "$(cat "$MACHINE/status")"
    ;;
  *) return 1 ;;
  esac
}
