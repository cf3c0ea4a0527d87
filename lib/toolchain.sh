# shellcheck shell=bash
# What building needs: a JDK 25, Maven 3.9, a few OS packages. Sourced by verify and quickstart, from the project's root.

maven_version=3.9.11
# Eclipse Temurin, as its makers publish it (adoptium.net), and the SHA-256 that they publish beside it.
jdk_version=25.0.5+8
jdk_sha256_x64=68982529869257d0ee6b824ec5aa270ff8b118bb438670da0b97ebdab178d7fb
jdk_sha256_aarch64=bb5b2ded252f21c6090cf780b0a408ad0d83bbb557e702955643557f13231880
jdk_source=${DAVIT_JDK_SOURCE:-https://github.com/adoptium/temurin25-binaries/releases/download}
tools=.tools
jdk_pinned=$PWD/$tools/jdk-$jdk_version

say() { printf '\n== %s\n' "$*"; }
die() {
    printf '%s\n' "$@" >&2
    exit 69
}

# os_packages NAME...: installs those that are missing.
os_packages() {
    local missing=() package
    for package in "$@"; do
        dpkg-query -W -f '${Status}' "$package" 2>/dev/null | grep -q '^install ok installed$' || missing+=("$package")
    done
    [ ${#missing[@]} -eq 0 ] && return 0
    command -v apt-get >/dev/null || die "cannot install ${missing[*]}: this is no Debian or Ubuntu; install them by hand"
    [ "$(id -u)" = 0 ] || die "cannot install ${missing[*]}: run as root once, or: apt-get install ${missing[*]}"
    say "Installing ${missing[*]}"
    apt-get -qq update
    DEBIAN_FRONTEND=noninteractive apt-get -qq install --no-install-recommends -y "${missing[@]}" >/dev/null
}

# Sets JAVA_HOME to the first JDK 25 of: JAVA_HOME, the pinned JDK if it is cached, an installed JDK, the OS package, a new download.
jdk_ready() {
    jdk_found "${JAVA_HOME:-/nonexistent}" "$jdk_pinned" /usr/lib/jvm/* /opt/java/* /opt/jdk* "$PWD/$tools"/jdk-* && return 0
    if [ "$(id -u)" = 0 ] && command -v apt-get >/dev/null; then
        apt-get -qq update
        # No pipe into grep -q: it may leave before the other has written all, which pipefail takes for a failure.
        if [[ $(apt-cache policy openjdk-25-jdk-headless 2>/dev/null) == *'Candidate: 25'* ]]; then
            os_packages openjdk-25-jdk-headless binutils
            jdk_found /usr/lib/jvm/*25* && return 0
        fi
    fi
    pinned_jdk_ready JAVA_HOME
}

# Sets JAVA_HOME to the pinned JDK, and downloads it first if it is not cached.
pinned_jdk_ready() { # VARIABLE: the variable that error messages suggest for selecting another JDK
    [ -d "$jdk_pinned" ] || jdk_fetched "$1"
    jdk_found "$jdk_pinned" || die "cannot run $jdk_pinned/bin/javac" "  → delete $jdk_pinned to download it again"
}

jdk_found() { # DIRECTORY...
    local candidate
    for candidate; do
        if [ -x "$candidate/bin/javac" ] && "$candidate/bin/javac" -version 2>&1 | grep -q '^javac 25'; then
            export JAVA_HOME=$candidate
            return 0
        fi
    done
    return 1
}

jdk_fetched() { # VARIABLE: see pinned_jdk_ready
    local arch sum name new=$tools/jdk.new
    case $(uname -m) in
    x86_64) arch=x64 sum=$jdk_sha256_x64 ;;
    aarch64) arch=aarch64 sum=$jdk_sha256_aarch64 ;;
    *) die "cannot fetch a JDK 25 for $(uname -m): amd64 and arm64 are known" "  → install one and set $1" ;;
    esac
    name=OpenJDK25U-jdk_${arch}_linux_hotspot_${jdk_version/+/_}.tar.gz
    say "Downloading Temurin $jdk_version into $tools (140 MB)"
    command -v curl >/dev/null || os_packages curl ca-certificates
    rm -rf "$new"
    mkdir -p "$new"
    curl -fL --retry 3 --progress-bar -o "$new.tar.gz" "$jdk_source/jdk-${jdk_version/+/%2B}/$name" ||
        die "cannot fetch a JDK 25 from $jdk_source" \
            "  → install one (adoptium.net) and set $1, or name a mirror of that address in DAVIT_JDK_SOURCE"
    echo "$sum  $new.tar.gz" | sha256sum --check --status ||
        die "cannot use the JDK from $jdk_source: its SHA-256 is not $sum" "  → something between here and there changes it; install one by hand and set $1"
    tar -xzf "$new.tar.gz" --strip-components=1 -C "$new"
    rm -f "$new.tar.gz"
    mv "$new" "$tools/jdk-$jdk_version"
}

# Fetches Maven by its coordinates with the OS's own mvn, which is too old to build with.
maven_ready() {
    [ -x $tools/apache-maven-$maven_version/bin/mvn ] && return 0
    command -v mvn >/dev/null || os_packages maven
    say "Fetching Maven $maven_version"
    mkdir -p $tools
    local place=$PWD/$tools elsewhere
    elsewhere=$(mktemp -d) # no pom.xml and no .mvn above it: the old one would read ours, and fetch what it names
    (cd "$elsewhere" && mvn -q -B org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy \
        -Dartifact=org.apache.maven:apache-maven:$maven_version:tar.gz:bin -DoutputDirectory="$place") >&2
    rm -rf "$elsewhere"
    tar -xzf $tools/apache-maven-$maven_version-bin.tar.gz -C $tools
    rm -f $tools/apache-maven-$maven_version-bin.tar.gz
}

maven() { $tools/apache-maven-$maven_version/bin/mvn "$@"; }

toolchain_ready() {
    [ "$(uname -s)" = Linux ] || die "cannot build here: Linux is needed, this is $(uname -s)"
    command -v dpkg-query >/dev/null || die "cannot build here: Debian or Ubuntu is needed (dpkg-query was not found)"
    os_packages git
    jdk_ready
    maven_ready
}

lab_packages_ready() {
    [ "$(id -u)" = 0 ] || die "cannot boot lab hosts: root is needed" "  → sudo $0"
    # shellcheck disable=SC2046 # one package a line
    os_packages $(lab/lab packages)
}

# manners_ready: the shells and readers that judge completion and manual pages. Without root their tests are left out, and say so.
manners_ready() {
    if [ "$(id -u)" = 0 ]; then
        os_packages zsh fish mandoc groff-base
    fi
}

# prometheus_ready: Prometheus and its promtool, unpacked below the tools and not installed, since the package would start a
# service. Since Debian 13 promtool is a package of its own. Says no where the machine's sources have none.
prometheus_ready() {
    command -v promtool >/dev/null && return 0
    local place=$PWD/$tools/prometheus
    if [ ! -x "$place/usr/bin/promtool" ]; then
        command -v apt-get >/dev/null && command -v dpkg-deb >/dev/null || return 1
        mkdir -p "$place"
        (
            cd "$place" && rm -f ./*.deb && apt-get -qq download prometheus 2>/dev/null || exit 1
            apt-get -qq download promtool 2>/dev/null || true
            for package in ./*.deb; do dpkg-deb -x "$package" . || exit 1; done
            rm ./*.deb
        ) || return 1
        [ -x "$place/usr/bin/promtool" ] || return 1
    fi
    PATH=$place/usr/bin:$PATH
}
