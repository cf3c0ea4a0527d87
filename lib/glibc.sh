# shellcheck shell=bash
# Checks which version of the C library a JDK or a Java runtime needs.

glibc_oldest=2.35 # Ubuntu 22.04, the oldest supported OS

# Prints the newest glibc symbol version that a program or library below DIRECTORY references, such as 2.17.
glibc_required() { # DIRECTORY
    { find -H "$1" -type f \( -name '*.so' -o -name java -o -name jspawnhelper \) -exec grep -aoh 'GLIBC_2\.[0-9]*' {} + || true; } |
        sort -uV | tail -n 1 | cut -d_ -f2
}

# Succeeds if the programs below DIRECTORY run on every supported OS.
glibc_portable() { # DIRECTORY
    printf '%s\n' "$(glibc_required "$1")" "$glibc_oldest" | sort -C -V
}
