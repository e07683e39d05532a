# Bash functions for controllers on your own machines. docs/operating/machines.md explains them.
#
# Source this file in the folder with the cluster's certificates and properties, and define
# `host_of`, which prints the host name for a machine's number. A machine normally has the number of
# its controller's node ID.

OPS=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
CONFIG=/etc/quorate/controller.properties
NODE_IDS=${NODE_IDS:-3000 3001 3002}
TARBALL=${TARBALL:-quorate-$(cd "$OPS" && node -p 'require("../package.json").version').tgz}

# on <machine> <command>
on() {
  local host
  host=$(host_of "$1") && ssh "root@$host" "$2"
}

# put <machine> <file or folder> <path on the machine>
put() {
  local host
  host=$(host_of "$1") && scp -qr "$2" "root@$host:$3"
}

# each <command>: runs it with every node ID in $n, and stops at the first failure.
each() {
  local n
  for n in $NODE_IDS; do eval "$1" || return; done
}

# issue <name> <host name or IP address>: writes <name>.pem, signed with ca.key.
issue() {
  local type=DNS
  if [[ $2 =~ ^[0-9.]+$|: ]]; then type=IP; fi
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc -days 365 \
    -CA ca.crt -CAkey ca.key -subj "/CN=$1" \
    -addext "subjectAltName=$type:$2" -addext basicConstraints=CA:FALSE \
    -keyout "$1.key" -out "$1.crt" && cat "$1.key" "$1.crt" >"$1.pem"
}

# render <node ID> [host name]: writes controller-<node ID>.properties from controller.template.
render() {
  local host properties
  host=${2:-$(host_of "$1")} &&
    properties=$(sed "s/@ID@/$1/g; s/@HOST@/$host/g" controller.template) &&
    echo "$properties" >"controller-$1.properties"
}

# configure <machine> [node ID]: copies the controller's properties and certificates.
configure() {
  put "$1" "controller-${2:-$1}.properties" $CONFIG &&
    put "$1" "controller-${2:-$1}.pem" /etc/quorate/keystore.pem &&
    put "$1" ca.crt /etc/quorate/ca.crt &&
    on "$1" 'chown -R quorate /etc/quorate'
}

# install_tarball <machine>
install_tarball() {
  put "$1" "$TARBALL" /root/quorate.tgz &&
    on "$1" 'umask 022; npm install --global --prefix /usr/local /root/quorate.tgz'
}

# prepare <machine> [node ID]: sets up everything but the metadata directory.
prepare() {
  install_tarball "$1" &&
    on "$1" '{ getent passwd quorate >/dev/null || useradd --system quorate; } &&
      mkdir -p -m 700 /etc/quorate /var/lib/quorate && chown -R quorate /var/lib/quorate' &&
    on "$1" 'cat >/etc/systemd/system/quorate-controller.service' <"$OPS/quorate-controller.service" &&
    configure "$@"
}

# fresh <machine>: keeps the metadata directory as `former`, and starts with an empty one.
fresh() {
  if [ -z "${CLUSTER_ID:-}" ]; then
    echo 'Set CLUSTER_ID to the ID from cluster.env or from `quorate status`.' >&2
    return 1
  fi
  on "$1" "systemctl stop quorate-controller
    mv -T --backup=numbered /var/lib/quorate/metadata /var/lib/quorate/former 2>/dev/null
    runuser -u quorate -- quorate format --config $CONFIG --cluster-id $CLUSTER_ID \
      --no-initial-controllers && systemctl enable --now quorate-controller"
}

# Waits until all controllers have the same metadata.
healthy() {
  local attempt
  for attempt in {1..30}; do
    quorate verify && return
    sleep 2
  done
  echo 'Not healthy after 30 attempts. See `quorate status`.' >&2
  return 1
}
