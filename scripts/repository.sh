#!/usr/bin/env bash
# Prints the web address of the clone in the folder $1, without credentials. It prints nothing for a remote that is a
# path, an IP address or a local name.
set -euo pipefail
# Otherwise git would take the remote of a repository further up.
[[ -e $1/.git ]] || exit 0
remote=$(git -C "$1" config --get remote.origin.url) || exit 0
remote=${remote%%[?#]*}
remote=${remote%/}
host='(.*@)?([a-zA-Z0-9.-]+\.[a-z]+)'
path='([a-zA-Z0-9._~/-]+)'
if [[ $remote =~ ^(https?://)$host(:[0-9]+)?/$path$ ]]; then
  origin=${BASH_REMATCH[1]}${BASH_REMATCH[3]}${BASH_REMATCH[4]}
elif [[ $remote =~ ^(ssh://)$host(:[0-9]+)?/$path$ || $remote =~ ^(git@)$host(:)$path$ ]]; then
  origin=https://${BASH_REMATCH[3]#ssh.}
else
  exit 0
fi
case ${BASH_REMATCH[3]} in
  *.local | *.localhost | *.localdomain | *.internal | *.lan | *.svc | *.home.arpa) ;;
  *) echo "$origin/${BASH_REMATCH[5]%.git}" ;;
esac
