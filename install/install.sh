#!/bin/sh
# Installs or uninstalls the Davit controller, the agent, or both on this machine. Needs no network access.
#
#   install.sh --agent [--controller-address HOST] [--token-file FILE] [--image]
#   install.sh --controller
#   install.sh --uninstall [--agent] [--controller] [--purge]
#
# --controller-address HOST  the controller's DNS name or IP address; also enables and starts the agent
# --token-file FILE          a join token (`davit token create`), copied to /etc/davit/token
# --image                    prepares a machine image: enables the agent but does not start it. Each machine can get the
#                            address and token at boot. Empty /etc/machine-id before you create the image
# --uninstall                removes the programs, units and links; keeps the configuration and state
# --purge                    with --uninstall: also removes the configuration, the state and the user davit
#
# Running the script again changes nothing. With another version, it upgrades Davit and restarts the controller and the agent.
set -eu
umask 022
LC_ALL=C
export LC_ALL

here=$(dirname "$(readlink -f "$0")")
created=/var/lib/davit/install.created

fail() { # what, remedy
  printf 'install.sh: %s\n' "$1" >&2
  [ -z "${2-}" ] || printf '  → %s\n' "$2" >&2
  exit 1
}

usage() {
  [ $# -eq 0 ] || printf 'install.sh: %s\n' "$1" >&2
  sed -n '2,/^set -eu/s/^# \{0,1\}//p' "$0" >&2
  exit 64
}

say() { printf '%s\n' "$@"; }

main() {
  agent=no controller=no uninstall=no purge=no image=no address='' token=''
  while [ $# -gt 0 ]; do
    case $1 in
      --agent) agent=yes ;;
      --controller) controller=yes ;;
      --uninstall) uninstall=yes ;;
      --purge) purge=yes ;;
      --image) image=yes ;;
      --controller-address) [ $# -ge 2 ] || usage "$1 needs a value"; address=$2; shift ;;
      --token-file) [ $# -ge 2 ] || usage "$1 needs a value"; token=$2; shift ;;
      -h | --help) usage ;;
      *) usage "unknown option $1" ;;
    esac
    shift
  done
  check_options
  check_machine
  check_no_package
  if [ $uninstall = yes ]; then
    uninstall
  else
    check_package
    [ $controller = no ] || install_controller
    [ $agent = no ] || install_agent
  fi
}

# ---- before anything is touched ----

check_options() {
  if [ $uninstall = yes ]; then
    [ -z "$address$token" ] || usage "--uninstall cannot be combined with --controller-address or --token-file"
    [ $image = no ] || usage "--image cannot be combined with --uninstall"
    [ $agent$controller != nono ] || { agent=yes controller=yes; }
    return
  fi
  [ $purge = no ] || usage "--purge requires --uninstall"
  [ $agent$controller != nono ] || usage "specify --agent, --controller, or both"
  [ $agent = yes ] || [ -z "$address$token" ] || usage "--controller-address and --token-file go with --agent"
  [ $image = no ] || [ $agent$controller = yesno ] || usage "--image goes with --agent alone"
  [ $image = no ] || [ -z "$token" ] || usage "--image and --token-file do not go together: anyone with the image would get the token"
  if [ $image = yes ] && [ -e /var/lib/davit/agent/identity ]; then
    fail "cannot prepare an image: this machine is enrolled, so every copy would share its identity in /var/lib/davit/agent" \
      "run $0 --uninstall --purge, then install with --image"
  fi
  case $address in
    '') ;;
    *[!A-Za-z0-9.:-]* | -* | .*) fail "cannot use the controller address '$address'" "give a DNS name or an IP address, without a port" ;;
    *:*:*) address="[$address]" ;;
    *:*) fail "cannot use the controller address '$address': it has a port" "leave out the port; the agent uses ports 7443 and 7444" ;;
  esac
  [ -z "$token" ] || [ -r "$token" ] || fail "cannot read the token file $token"
  [ -z "$token" ] || grep -Eqx 'dvt1\.[a-z2-7]{10}\.[A-Za-z0-9_-]{43}\.[A-Za-z0-9_-]{43}(,[A-Za-z0-9_-]{43})?' "$token" ||
    fail "cannot use the token file $token: it contains no token of the form dvt1.<id>.<secret>.<pin>" "run \`davit token create\` to get a token"
  [ -n "$address" ] || return 0
  case "$(named_controller)" in
    '' | "$address" | "$address:7443") ;;
    *) fail "cannot set the controller address $address: /etc/davit/agent.conf or a file in agent.conf.d sets a different one ($(named_controller))" \
      "edit that file and run: systemctl restart davit-agent" ;;
  esac
}

# The controller that the files of the configuration name, the last one winning.
named_controller() {
  cat /etc/davit/agent.conf /etc/davit/agent.conf.d/*.conf 2>/dev/null | sed -n 's/^ *controller *= *//p' | tail -n 1
}

check_machine() {
  [ "$(id -u)" = 0 ] || fail "cannot install: root is needed" "sudo $0 …"
  [ "$(uname -s)" = Linux ] || fail "cannot install: this is $(uname -s), and Linux is needed"
  [ -d /run/systemd/system ] || fail "cannot install: systemd is not the init system of this machine"
  systemd=$(systemctl --version | sed -n '1s/^systemd \([0-9]*\).*/\1/p')
  [ "${systemd:-0}" -ge 249 ] || fail "cannot install: systemd ${systemd:-?} is too old; version 249 or newer is required"
}

# Each would overwrite, and later take away, what the other put here.
check_no_package() {
  [ $agent = no ] || no_package agent
  [ $controller = no ] || no_package controller
}

no_package() { # PROGRAM
  [ "$(dpkg-query -W -f '${db:Status-Status}' "davit-$1" 2>/dev/null || true)" = installed ] || return 0
  [ $uninstall = no ] || fail "cannot uninstall the $1: it was installed by the package davit-$1" "apt-get remove davit-$1    (or purge)"
  fail "cannot install the $1: it is already installed by the package davit-$1" \
    "install the newer .deb package, or first run: apt-get remove davit-$1    (keeps the configuration and state)"
}

check_package() {
  for needed in SHA256SUMS VERSION runtime/bin/java; do
    [ -e "$here/$needed" ] || fail "cannot install: $here/$needed is missing" "unpack the whole archive and run install.sh from its folder"
  done
  ! is_noexec "$here" || fail "cannot install: $here is mounted noexec" "unpack the archive elsewhere, for example in /root"
  ! is_noexec /opt || fail "cannot install: /opt is mounted noexec, but Davit's programs are installed there" \
    "remount its file system with mount -o remount,exec, and remove noexec from /etc/fstab"
  wrong=$(cd "$here" && sha256sum --check --quiet SHA256SUMS 2>&1) ||
    fail "cannot install: files differ from SHA256SUMS: $(printf %s "$wrong" | head -n 3 | tr '\n' ' ')" "fetch and unpack the archive again"
  [ $agent = no ] || check_starts agent/bin/davit-agent version
  [ $controller = no ] || check_starts controller/bin/davit version --client
  [ $controller = no ] || check_starts controller/bin/davit serve --help # the daemon has its own options and AOT cache
  version=$(cat "$here/VERSION")
}

check_starts() { # LAUNCHER ARGUMENT...
  output=$(cd "$here" && "$@" 2>&1) && return 0
  status=$?
  printf '%s\n' "$output" >&2
  fail "cannot install: '$*' exits with status $status on this $(uname -m) machine (its output is above); nothing was changed" \
    "use the archive for this architecture, built by install/release, on a supported OS"
}

is_noexec() { # DIRECTORY
  case ,$(findmnt --noheadings --output OPTIONS --target "$1" 2>/dev/null | tail -n 1), in *,noexec,*) return 0 ;; *) return 1 ;; esac
}

# The same version built twice is two builds: the folder's name tells them apart. The agent has a list of its own contents, since
# it is also upgraded without this package.
build_of() { # PROGRAM
  sums=$here/$1/SHA256SUMS
  [ -e "$sums" ] || sums=$here/SHA256SUMS
  printf '%s-%s\n' "$version" "$(sha256sum "$sums" | cut -c1-12)"
}

# ---- common parts ----

# Directories that were not there are written down, so that they can be taken away again.
make_directory() { # PATH MODE
  if [ ! -d "$1" ]; then
    case $1 in */*/*) [ -d "${1%/*}" ] || make_directory "${1%/*}" 0755 ;; esac
    install -d -m "$2" "$1"
    [ -d "${created%/*}" ] || make_directory /var/lib/davit 0755
    printf '%s\n' "$1" >>"$created"
  fi
}

# Installs a file if it differs; says yes in $changed when it did.
put_file() { # FROM TO MODE
  if ! cmp -s "$1" "$2"; then
    make_directory "${2%/*}" 0755
    install -m "$3" "$1" "$2.davit-new"
    mv "$2.davit-new" "$2"
    changed=yes
  fi
}

put_link() { # TARGET LINK
  if [ "$(readlink "$2" || true)" != "$1" ]; then
    if [ -e "$2" ] && [ ! -L "$2" ]; then
      fail "cannot link $2: the file exists and does not belong to Davit" "move or delete the file"
    fi
    make_directory "${2%/*}" 0755
    ln -sfn "$1" "$2.davit-new"
    mv -T "$2.davit-new" "$2"
    changed=yes
  fi
}

# A program's own tree: /opt/davit/<program>/<build> with bin, lib and runtime, and the link `current`.
put_program() { # PROGRAM
  base=/opt/davit/$1
  build=$(build_of "$1")
  make_directory "$base" 0755
  if [ ! -d "$base/$build" ]; then
    rm -rf "$base"/.new
    mkdir "$base/.new"
    # With their times: a recorded start is used only while no jar is newer.
    cp -R --preserve=timestamps "$here/$1/bin" "$here/$1/lib" "$here/runtime" "$here/LICENSE" "$here/VERSION" "$base/.new/"
    [ ! -e "$here/$1/SHA256SUMS" ] || cp --preserve=timestamps "$here/$1/SHA256SUMS" "$base/.new/"
    chmod -R u=rwX,go=rX "$base/.new"
    sync -f "$base/.new"
    mv "$base/.new" "$base/$build"
    changed=yes
  fi
  previous=$(readlink "$base/current" || true)
  [ "$previous" != "$build" ] || return 0
  put_link "$build" "$base/current"
  # The version before this one stays, for going back; older ones go.
  for old in "$base"/*-*; do
    case ${old##*/} in "$build" | "${previous:-$build}") ;; *) rm -rf "$old" ;; esac
  done
}

# ---- agent ----

install_agent() {
  changed=no
  [ ! -e /var/lib/davit/agent/switch/pending ] ||
    fail "cannot install the agent: an agent upgrade is in progress" "wait up to two minutes; journalctl -fu davit-agent-switch shows the progress"
  put_program agent
  agent_directories
  put_switch
  put_file "$here/tmpfiles/davit-agent.conf" /etc/tmpfiles.d/davit-agent.conf 0644
  put_link /opt/davit/agent/current/bin/davit-agent /usr/local/sbin/davit-agent
  unit_changed=$changed
  put_manual 8
  changed=no
  put_file "$here/units/davit-agent.service" /etc/systemd/system/davit-agent.service 0644
  [ $changed = no ] || systemctl daemon-reload
  [ $unit_changed = no ] || changed=yes
  if [ -n "$address" ] && [ -z "$(named_controller)" ]; then
    put_address
    changed=yes
  fi
  put_token
  start_agent
}

# What changes the agent's build when the controller upgrades it: outside of every build, so that it outlives a bad one.
put_switch() {
  switch_changed=$changed
  changed=no
  put_file "$here/share/agent-switch" /opt/davit/agent-switch 0755
  put_file "$here/units/davit-agent-switch.service" /etc/systemd/system/davit-agent-switch.service 0644
  [ $changed = no ] || systemctl daemon-reload
  systemctl is-enabled --quiet davit-agent-switch.service || systemctl --quiet enable davit-agent-switch.service
  changed=$switch_changed
}

# As tmpfiles.d does it at each boot; here for the directories that have to be taken away again.
agent_directories() {
  sed -n 's/^d \([^ ]*\) \([^ ]*\).*/\1 \2/p' "$here/tmpfiles/davit-agent.conf" | while read -r directory mode; do
    [ "$mode" != - ] || mode=0755
    make_directory "$directory" "$mode"
  done
}

# A file that is there and names no controller is a package's, or somebody's own: it stays as it is.
put_address() {
  conf=/etc/davit/agent.conf
  if [ -e $conf ]; then
    make_directory $conf.d 0755
    conf=$conf.d/controller.conf
  fi
  sed "s|@CONTROLLER@|$address|" "$here/share/agent.conf" >"$conf.davit-new"
  mv "$conf.davit-new" "$conf"
}

put_token() {
  [ -n "$token" ] || return 0
  if [ -e "/var/lib/davit/agent/identity" ]; then
    say "This host is already enrolled, so the token was not copied."
    return 0
  fi
  [ "$(readlink -f "$token")" != "$(readlink -f "/etc/davit/token")" ] || return 0
  (umask 077 && cat "$token" >"/etc/davit/token.davit-new")
  mv "/etc/davit/token.davit-new" "/etc/davit/token"
  [ ! -f "$token" ] || say "The token was copied to /etc/davit/token. Delete $token when no other host needs it."
}

start_agent() {
  if [ $image = yes ]; then
    systemctl is-enabled --quiet davit-agent.service || systemctl --quiet enable davit-agent.service
    say "The agent $version is installed. It starts on each machine that boots from this image." \
      "Next: empty /etc/machine-id, shut down the machine, and create the image."
    return 0
  fi
  if [ -z "$(named_controller)" ]; then
    say "The agent $version is installed." \
      "Next: $here/install.sh --agent --controller-address HOST --token-file FILE"
    return 0
  fi
  systemctl is-enabled --quiet davit-agent.service || systemctl --quiet enable davit-agent.service
  if ! systemctl is-active --quiet davit-agent.service; then
    systemctl start davit-agent.service
    say "The agent $version is installed and running."
  elif [ $changed = yes ]; then
    systemctl restart davit-agent.service
    say "The agent $version is installed and was restarted."
  else
    say "The agent $version is already installed and running; nothing was changed."
  fi
  say "Next: run 'davit hosts' to see this host. If it is missing, run 'journalctl -u davit-agent' here."
}

# ---- controller ----

install_controller() {
  changed=no
  put_program controller
  put_agent_for_hosts
  if ! grep -q '^davit:' "/etc/passwd"; then
    useradd --system --user-group --no-create-home --home-dir /var/lib/davit/controller \
      --shell /usr/sbin/nologin --comment "Davit controller" davit
  fi
  make_directory /etc/davit 0755
  make_directory /var/lib/davit 0755
  make_directory /var/lib/davit/controller 0700
  [ "$(stat -c %U /var/lib/davit/controller)" = davit ] || chown davit:davit /var/lib/davit/controller
  put_file "$here/tmpfiles/davit.conf" /etc/tmpfiles.d/davit.conf 0644
  put_link /opt/davit/controller/current/bin/davit /usr/local/bin/davit
  unit_changed=$changed
  put_manual 1
  put_completion
  changed=no
  put_file "$here/units/davit.service" /etc/systemd/system/davit.service 0644
  [ $changed = no ] || systemctl daemon-reload
  [ $unit_changed = no ] || changed=yes
  if [ $changed = yes ] && systemctl is-active --quiet davit.service; then
    systemctl restart davit.service
    say "The controller $version is installed and was restarted."
  elif [ -e "/etc/davit/controller.yaml" ]; then
    say "The controller $version is installed." \
      "Next: systemctl enable --now davit"
  else
    say "The controller $version is installed." \
      "Next: davit init --name $(uname -n)    then: systemctl enable --now davit" \
      "--name must be a DNS name or address at which your hosts can reach this machine."
  fi
}

# ---- manual pages and completion ----

# Of the controller's package: the davit command's. Where a shell looks for them is where its own package put its folder.
MANUAL=/usr/local/share/man
put_manual() { # SECTION
  for page in "$here/man/man$1"/*; do
    put_file "$page" "$MANUAL/man$1/${page##*/}" 0644
  done
}

put_completion() {
  [ ! -d /usr/share/bash-completion/completions ] ||
    put_file "$here/share/completion/davit.bash" /etc/bash_completion.d/davit 0644
  [ ! -d /usr/share/zsh/vendor-completions ] ||
    put_file "$here/share/completion/davit.zsh" /usr/local/share/zsh/site-functions/_davit 0644
  [ ! -d /usr/share/fish/vendor_completions.d ] ||
    put_file "$here/share/completion/davit.fish" /etc/fish/completions/davit.fish 0644
}

# The agent of this version as one file, for the hosts that this controller upgrades (`davit agents upgrade`).
put_agent_for_hosts() {
  to=/opt/davit/controller/$build/agents
  file=$to/$(build_of agent).tar.gz
  [ ! -e "$file" ] || return 0
  make_directory "$to" 0755
  tar --dereference --hard-dereference --sort=name --owner=0 --group=0 --numeric-owner --mode='u+rw,go=rX,u-s,g-s' --format=gnu \
    -cf - -C "$here/agent" SHA256SUMS bin lib -C "$here" LICENSE VERSION runtime | gzip -n -1 >"$file.new"
  sync -f "$file.new"
  mv "$file.new" "$file"
  changed=yes
}

# ---- away ----

uninstall() {
  if [ $agent = yes ]; then
    remove_link /opt/davit/agent/current/bin/davit-agent /usr/local/sbin/davit-agent
    rm -f "$MANUAL/man8/davit-agent.8"
    remove_program agent davit-agent.service davit-agent.conf
    remove_program agent davit-agent-switch.service davit-agent.conf
    rm -f /opt/davit/agent-switch
  fi
  if [ $controller = yes ]; then
    remove_link /opt/davit/controller/current/bin/davit /usr/local/bin/davit
    rm -f "$MANUAL"/man1/davit.1 "$MANUAL"/man1/davit-*.1
    rm -f /etc/bash_completion.d/davit /usr/local/share/zsh/site-functions/_davit /etc/fish/completions/davit.fish
    remove_program controller davit.service davit.conf
  fi
  [ $purge = no ] || purge_state
  remove_empty_directories
  if [ $purge = no ]; then
    say "Davit's programs were removed. The configuration and state remain in /etc/davit and /var/lib/davit; --purge removes them too."
  else
    say "Davit was removed."
  fi
  if [ -d "/opt/davit/artifacts" ]; then
    say "/opt/davit/artifacts was kept, because cluster services on this host run from it. To remove them, remove the host from the spec and run davit apply."
  fi
}

remove_link() { # TARGET LINK: if it is ours
  [ "$(readlink "$2" || true)" != "$1" ] || rm "$2"
}

remove_program() { # PROGRAM UNIT TMPFILES
  if [ -e "/etc/systemd/system/$2" ]; then
    systemctl --quiet disable --now "$2" || fail "cannot stop $2" "systemctl status $2"
    rm -f "/etc/systemd/system/$2" "/etc/systemd/system/multi-user.target.wants/$2"
    systemctl daemon-reload
    systemctl reset-failed "$2" 2>/dev/null || true
  fi
  rm -f "/etc/tmpfiles.d/$3"
  rm -rf "/opt/davit/$1"
}

purge_state() {
  if [ $agent = yes ]; then
    rm -f "/etc/davit/agent.conf" "/etc/davit/token"
    rm -rf /etc/davit/agent.conf.d
    if grep -qs '"role"' /var/lib/davit/agent/ledger; then
      say "This host still belongs to a cluster. Its services keep running, and /var/lib/davit/agent was kept, because it lists their files." \
        "To remove the services, install the agent again and remove the host from its cluster. To keep them without Davit, run: rm -rf /var/lib/davit/agent"
    else
      rm -rf "/var/lib/davit/agent"
    fi
  fi
  if [ $controller = yes ]; then
    rm -rf "/var/lib/davit/controller"
    rm -f "/etc/davit/controller.yaml" "/etc/davit/controller.key" "/etc/davit/monitoring.token"
    if grep -q '^davit:' "/etc/passwd"; then
      userdel davit
    fi
  fi
  # A package that was removed, and purged after this was installed, has left it.
  dpkg-query -S /etc/davit >/dev/null 2>&1 || rmdir /etc/davit 2>/dev/null || true
}

# Deepest first; those that hold something, and those that were here before us, stay.
remove_empty_directories() {
  [ -e "$created" ] || return 0
  sort -ru "$created" >"$created.sorted"
  while read -r directory; do
    [ "$directory" != /var/lib/davit ] || continue
    rmdir "$directory" 2>/dev/null || true
  done <"$created.sorted"
  : >"$created.left"
  while read -r directory; do
    [ ! -d "$directory" ] || printf '%s\n' "$directory" >>"$created.left"
  done <"$created.sorted"
  rm "$created.sorted"
  if grep -vqx /var/lib/davit "$created.left"; then
    mv "$created.left" "$created"
  else
    rm -f "$created" "$created.left"
    rmdir "/var/lib/davit" 2>/dev/null || true
  fi
}

main "$@"
