# shellcheck shell=bash
# Lints new files: those that legacy-files.tsv does not list. Sourced from the project's root, after toolchain.sh and sources.sh.
# shellcheck disable=SC2154 # toolchain.sh sets $tools

ruff_version=0.17.8
mypy_version=2.5.0
linters=$tools/ruff-$ruff_version-mypy-$mypy_version

new_files() { source_files | python3 lib/lint/new-files.py "$1"; } # java|shell|python

lint_failed() { # LINTER
    printf '%s\n' "$1 reported findings in new files (above)" \
        "  → fix them; if such a file is an old file that was renamed and rewritten, update its path in lib/lint/legacy-files.tsv" >&2
    return 1
}

linters_ready() {
    os_packages shellcheck python3 python3-venv
    [ ! -e "$linters/installed" ] || return 0
    say "Installing ruff $ruff_version and mypy $mypy_version into $tools"
    { python3 -m venv --clear "$linters" &&
        "$linters/bin/python" -m pip install --quiet --disable-pip-version-check "ruff==$ruff_version" "mypy==$mypy_version"; } ||
        die "cannot install ruff and mypy with pip (its output is above)" "  → check access to PyPI, or set PIP_INDEX_URL to a mirror"
    touch "$linters/installed"
}

lint_shell() {
    local files
    files=$(new_files shell) || return 1
    [ -z "$files" ] || xargs -d '\n' shellcheck --external-sources -- <<<"$files" || lint_failed ShellCheck
}

lint_python() {
    local files file
    files=$(new_files python) || return 1
    [ -n "$files" ] || return 0
    xargs -d '\n' "$linters/bin/python" -m ruff check --isolated --no-cache --quiet -- <<<"$files" || lint_failed ruff || return 1
    # One run per file, because scripts in different directories can have the same module name.
    while read -r file; do
        [[ /$file =~ /tests?/|/test_[^/]*$|_test\.py$ ]] ||
            "$linters/bin/python" -m mypy --strict --follow-imports=silent --no-error-summary --cache-dir="$linters/cache" "$file" ||
            lint_failed mypy || return 1
    done <<<"$files"
}

# Runs Maven, and fails if javac or Error Prone warns about a new file. javac cannot apply -Werror to some files only, so this reads
# the warnings from Maven's output.
maven_linted() { # ARGUMENT...
    local log=$tools/maven.log stamp=$tools/java-linted files warnings
    files=$(new_files java) || return 1
    delete_unlinted_classes "$stamp"
    maven "$@" | tee "$log" || return 1
    warnings=$(grep -E '^\[WARNING\] ' "$log" | grep -F -f <(sed -n 's|.\+|/&:|p' <<<"$files") | sort -u) || true
    if [ -n "$warnings" ]; then
        printf '\n%s\n' "$warnings" >&2
        lint_failed 'javac or Error Prone'
    else
        touch "$stamp"
    fi
}

# Maven prints warnings only when it compiles. This forces it to recompile classes from a failed lint run, from ./quickstart, or from
# a manual mvn command.
delete_unlinted_classes() { # STAMP
    local newer=()
    [ ! -e "$1" ] || newer=(-newer "$1")
    find . -path "./$tools" -prune -o -regex '\./[^/]*/target/\(test-\)?classes/.*\.class' "${newer[@]}" -exec rm {} +
}
