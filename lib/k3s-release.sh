# shellcheck shell=bash
# Chooses the K3s for ./quickstart. Sourced after toolchain.sh.

k3s_source=${DAVIT_K3S_SOURCE:-https://github.com/k3s-io/k3s/releases/download}

# Sets DAVIT_K3S to a verified download of the release, unless it is already set. Leaves it unset, which makes the lab use its
# stand-in, only if the source is unreachable and the cache is incomplete.
k3s_ready() { # VERSION CACHE-DIRECTORY
    local url=${k3s_source%/}/${1/+/%2B} cache=$2 sums=$2/sha256sums status arch binary=k3s
    if [ -n "${DAVIT_K3S-}" ]; then
        say "Using the K3s in DAVIT_K3S: $DAVIT_K3S"
        return 0
    fi
    [[ $k3s_source =~ ^https?://. ]] || die "DAVIT_K3S_SOURCE: invalid URL \"$k3s_source\"; expected http:// or https://" \
        "  → to use a K3s binary on this machine, set DAVIT_K3S instead"
    arch=$(dpkg --print-architecture)
    [ "$arch" = amd64 ] || binary=k3s-$arch
    mkdir -p "$cache"
    if status=$(curl -fsSL --connect-timeout 15 --max-time 60 -w '%{http_code}' -o "$sums.new" "$url/sha256sum-$arch.txt" 2>"$cache/error"); then
        say "Using K3s $1 from $k3s_source"
        mv "$sums.new" "$sums"
        k3s_download "$url" "$cache" "$binary"
        k3s_download "$url" "$cache" "$(k3s_images_name "$cache" "$arch")"
    elif [ "$status" = 404 ]; then
        die "cannot download K3s $1: $url/sha256sum-$arch.txt does not exist (HTTP 404)" \
            "  → set DAVIT_K3S_SOURCE to a mirror that has this release, or DAVIT_K3S to a K3s binary"
    elif k3s_verified "$cache" "$binary" && k3s_verified "$cache" "$(k3s_images_name "$cache" "$arch")"; then
        say "Using K3s $1 from the cache, because $k3s_source is unreachable"
    else
        say "Using a STAND-IN for K3s, which runs no Pods, because $k3s_source is unreachable"
        sed 's/^/   /' "$cache/error"
        echo "   For a real cluster, connect to the internet, set DAVIT_K3S_SOURCE to a mirror, or set DAVIT_K3S to a K3s binary."
        echo "   Then run ./quickstart --down and ./quickstart again."
        return 0
    fi
    chmod +x "$cache/$binary"
    DAVIT_K3S=$cache/$binary DAVIT_K3S_IMAGES=$cache/$(k3s_images_name "$cache" "$arch")
    export DAVIT_K3S DAVIT_K3S_IMAGES
}

# Prints the name of the smallest air-gap images archive that the release has.
k3s_images_name() { # CACHE-DIRECTORY ARCH
    local name
    for name in "k3s-airgap-images-$2".tar{.zst,.gz,}; do
        [ -z "$(k3s_checksum "$1" "$name")" ] || break
    done
    echo "$name"
}

k3s_checksum() { awk -v name="$2" '$2 == name { print $1 }' "$1/sha256sums"; } # CACHE-DIRECTORY NAME

k3s_verified() { # CACHE-DIRECTORY NAME
    [ -f "$1/$2" ] && [ "$(sha256sum <"$1/$2")" = "$(k3s_checksum "$1" "$2")  -" ]
}

k3s_download() { # URL CACHE-DIRECTORY NAME
    local expected
    ! k3s_verified "$2" "$3" || return 0
    expected=$(k3s_checksum "$2" "$3")
    [ -n "$expected" ] || die "cannot download K3s: the checksum file in $1 does not list $3" "  → check DAVIT_K3S_SOURCE, and any proxy"
    echo "   Downloading $3"
    curl -fL --retry 3 --connect-timeout 15 --speed-limit 1024 --speed-time 60 --progress-bar -o "$2/$3" "$1/$3" ||
        die "cannot download $1/$3 (curl's message is above)" "  → run ./quickstart again"
    if ! k3s_verified "$2" "$3"; then
        rm "$2/$3"
        die "cannot use $1/$3: its SHA-256 is not the published $expected" "  → run ./quickstart again; if the error remains, check the mirror or proxy"
    fi
}
