# shellcheck shell=bash
# Assertions for shell tests. The first failed check ends the test.

checks=0

check() { # DESCRIPTION COMMAND...
    if "${@:2}"; then
        checks=$((checks + 1))
        printf 'ok   %s\n' "$1"
    else
        printf 'FAIL %s\n' "$1" >&2
        exit 1
    fi
}

not() { ! "$@"; }

equal() { # EXPECTED ACTUAL
    [ "$1" = "$2" ] || ! printf 'expected: %s\nactual:   %s\n' "$1" "$2" >&2
}

contains() { # TEXT PART
    [[ $1 == *"$2"* ]] || ! printf 'expected to find: %s\nin: %s\n' "$2" "$1" >&2
}

# Succeeds if the command succeeds and its output contains PART.
prints() { # PART COMMAND...
    local output
    output=$("${@:2}" 2>&1) || ! printf 'exit status %s: %s\n' $? "$output" >&2 || return 1
    contains "$output" "$1"
}

# Succeeds if the command fails and its output contains PART.
fails_with() { # PART COMMAND...
    local output
    ! output=$("${@:2}" 2>&1) || ! printf 'unexpected success: %s\n' "$output" >&2 || return 1
    contains "$output" "$1"
}

# Polls the command until it succeeds. At the deadline, prints the output of the last attempt.
eventually() { # SECONDS COMMAND...
    local deadline=$((SECONDS + $1)) output
    until output=$("${@:2}" 2>&1); do
        ((SECONDS < deadline)) || ! printf '%s\n' "$output" >&2 || return 1
        sleep "${poll_seconds:-0.2}"
    done
}

checks_passed() { printf '%d checks passed in %d s\n' "$checks" "$SECONDS"; }
