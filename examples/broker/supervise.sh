#!/bin/sh
# Restarts a broker until it exits cleanly, and reports each crash to the controller.
#
# Usage: CLUSTER_URL=... QUORATE_TOKEN_FILE=... supervise.sh <broker ID> <command>...

: "${CLUSTER_URL:?}" "${QUORATE_TOKEN_FILE:?}" "${2:?is missing. Pass a broker ID and a command}"
broker_id=$1
shift

while true; do
  incarnation_id=$(node -p 'crypto.randomUUID()')
  INCARNATION_ID=$incarnation_id "$@" && break
  # curl reads the header from its input, so that the token is not in the list of processes.
  echo "Authorization: Bearer $(cat "$QUORATE_TOKEN_FILE")" |
    curl -sS --max-time 6 --retry 1 --header @- --header 'Content-Type: application/json' \
      --data "{\"incarnation_id\": \"$incarnation_id\"}" --write-out '\n' \
      "$CLUSTER_URL/brokers/$broker_id/crash-reports"
  sleep 1
done
