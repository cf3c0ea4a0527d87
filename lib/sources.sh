# shellcheck shell=bash
# Lists and identifies the source files in the current directory. Uses a temporary Git index, so the result is the same in a full
# clone, a shallow clone and a tree without .git.

# Runs git against an index of all files that .gitignore does not exclude. Ignores the user's Git configuration.
sources_git() ( # ARGUMENT...
    set -e
    scratch=$(mktemp -d)
    trap 'rm -rf "$scratch"' EXIT
    isolated() {
        env -i PATH="$PATH" GIT_CONFIG_NOSYSTEM=1 GIT_DIR="$scratch" GIT_WORK_TREE="$PWD" git "$@"
    }
    isolated init --quiet --template= --initial-branch=main
    isolated ls-files -z --others --exclude-standard | isolated update-index -z --add --info-only --stdin
    isolated "$@"
)

# Prints the paths of all source files, each followed by a NUL byte.
source_files() { sources_git ls-files -z; }

# Prints the first 12 digits of the Git tree hash. For an unmodified checkout, this is the tree hash of its commit.
source_id() {
    local tree
    tree=$(sources_git write-tree --missing-ok) || return 1
    echo "${tree:0:12}"
}
