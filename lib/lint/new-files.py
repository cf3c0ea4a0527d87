"""Selects the files that the linters check: all files except those in legacy-files.tsv.

Usage: new-files.py java|shell|python < PATHS

Reads NUL-separated paths and prints the new files of that language, one per line.

A line of legacy-files.tsv holds a path and the checksums of a few lines of that file. The
checksums identify a moved or renamed file without Git history, which a shallow clone lacks.
"""

import re
import sys
import zlib
from pathlib import Path

LEGACY_FILES = Path("lib/lint/legacy-files.tsv")
SUFFIXES = {".java": "java", ".sh": "shell", ".bash": "shell", ".py": "python"}
SHEBANGS = {"shell": rb"#!.*\b(ba|da|k)?sh\b", "python": rb"#!.*\bpython"}


def language(path: Path) -> str | None:
    if path.is_symlink():
        return None
    if path.suffix in SUFFIXES:
        return SUFFIXES[path.suffix]
    with path.open("rb") as file:
        first_line = file.readline(256)
    return next((name for name, shebang in SHEBANGS.items() if re.match(shebang, first_line)), None)


def checksums(path: Path) -> set[str]:
    """Returns the checksums of the lines that are specific to a file and survive a move."""
    lines = (line.strip() for line in path.read_bytes().splitlines())
    return {
        f"{zlib.crc32(line):08x}"
        for line in lines
        if len(line) >= 20 and not line.startswith((b"package ", b"import ", b"@"))
    }


def moved(unlisted: list[Path], missing: dict[Path, set[str]]) -> set[Path]:
    """Pairs each missing file with at most one unlisted file, best match first.

    A match has the same name, or contains at least half of the sampled lines.
    """
    matches = []
    for new in unlisted:
        lines = checksums(new)
        for old, sample in missing.items():
            similarity = len(sample & lines) / max(len(sample), 1)
            if old.name == new.name or similarity >= 0.5:
                matches.append((similarity + 0.4 * (old.name == new.name), old, new))
    origins: set[Path] = set()
    targets: set[Path] = set()
    for _, old, new in sorted(matches, reverse=True):
        if old not in origins and new not in targets:
            origins.add(old)
            targets.add(new)
    return targets


def main(wanted: str) -> None:
    rows = (line.partition("\t") for line in LEGACY_FILES.read_text().splitlines())
    legacy = {Path(path): set(sample.split()) for path, _, sample in rows if path[:1] != "#"}
    paths = (Path(name) for name in sys.stdin.read().split("\0") if name)
    unlisted = [path for path in paths if path not in legacy and language(path) == wanted]
    missing = {path: sample for path, sample in legacy.items() if not path.exists()}
    for path in sorted(set(unlisted) - moved(unlisted, missing)):
        print(path)


if __name__ == "__main__":
    main(sys.argv[1])
