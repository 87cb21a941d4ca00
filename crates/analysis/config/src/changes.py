#!/usr/bin/env python3
"""Lists what changed between two releases of Loki or of its Helm chart, for the tables beside this file.

    changes.py SOURCE OLD NEW

SOURCE is a clone of grafana/loki or of grafana-community/helm-charts, OLD and NEW are tags in it. In a clone of
grafana/loki, tags such as v3.7.6 compare Loki's configuration, and tags such as helm-loki-6.55.0 the chart.
"""

import re
import signal
import subprocess
import sys

# Where the chart lies in one repository and in the other.
CHARTS = ["charts/loki", "production/helm/loki"]
# Loki's reference of all keys, newest place first.
REFERENCES = [
    "docs/sources/shared/configuration.md",
    "docs/sources/configure/_index.md",
    "docs/sources/configuration/_index.md",
]
# Texts with which a template of the chart refuses values.
REFUSAL = re.compile(r'\b(?:fail|required) "([^"]+)"')


def git(source, *arguments):
    """What git prints, or nothing if it fails."""
    done = subprocess.run(["git", "-C", source, *arguments], capture_output=True, check=False)
    return done.stdout.decode("utf-8", "replace") if done.returncode == 0 else None


def first(source, tag, paths):
    """The first of these files that a tag has."""
    return next((text for path in paths if (text := git(source, "show", f"{tag}:{path}"))), None)


def nested(lines):
    """Whole paths of the keys in (indentation, key, value), with their values."""
    found, above = {}, []
    for indent, key, value in lines:
        while above and above[-1][0] >= indent:
            above.pop()
        above.append((indent, key))
        found[".".join(name for _, name in above)] = value
    return found


def values(text):
    """The keys of a values.yaml with their defaults."""
    lines, literal = [], None
    for line in text.splitlines():
        bare = line.lstrip(" ")
        indent = len(line) - len(bare)
        if not bare or literal is not None and indent > literal:
            continue
        literal = None
        known = re.match(r"([\w./-]+):(?:\s+(.*))?$", bare)
        if not known:
            continue
        value = (known[2] or "").split(" #")[0].strip()
        literal = indent if re.match(r"[|>][-+]?$", value) else None
        lines.append((indent, known[1], value))
    return nested(lines)


def reference(text):
    """The keys of Loki's configuration with their defaults, from its reference, which has a heading for each block."""
    blocks = {"": []}
    name, is_code = "", False
    for line in text.splitlines():
        if line.startswith("```"):
            is_code = not is_code
        elif not is_code and (heading := re.match(r"#+ `?(\w+)`?\s*$", line)):
            name = heading[1]
            blocks.setdefault(name, [])
        elif is_code and (key := re.match(r"( *)\[?(\w+):(?: <([^>]*)>)?(?: \| default = (.*?))?\]?$", line)):
            blocks[name].append((len(key[1]), key[2], (key[3] or "", key[4] or "")))

    def keys(block, path, outer):
        for key, (kind, default) in nested(blocks[block]).items():
            whole = f"{path}{key}"
            yield whole, default
            # A block within itself would never end.
            if kind and kind in blocks and kind not in outer:
                yield from keys(kind, f"{whole}.", {*outer, kind})

    return dict(keys("", "", set()))


def versions(text):
    """The version of Loki that a chart runs, and those of the charts within it."""
    found = {"Loki": "".join(re.findall(r'^appVersion: "?([^"\n]+)', text, re.M))}
    for part in re.split(r"^ *- ", text, flags=re.M)[1:]:
        keys = dict(re.findall(r'^ *(name|version): "?([^"\n]+)', part, re.M))
        if "version" in keys:
            found[keys.get("name", "?")] = keys["version"]
    return found


def refusals(source, tag):
    """What the templates of the chart say when they refuse values."""
    folders = [f"{chart}/templates" for chart in CHARTS]
    lines = git(source, "grep", "-hE", "(fail|required) \"", tag, "--", *folders) or ""
    return {text: "" for text in REFUSAL.findall(lines)}


def compare(title, old, new):
    """Prints what only one of two tables has, and what differs."""
    print(title)
    changes = [f"  + {key}{f' = {new[key]}' if new[key] else ''}" for key in new if key not in old]
    changes += [f"  - {key}" for key in old if key not in new]
    changes += [
        f"  ~ {key}: {old[key] or 'empty'} -> {new[key] or 'empty'}"
        for key in new
        if key in old and old[key] != new[key]
    ]
    print("\n".join(changes) or "  no change")


def main():
    if len(sys.argv) != 4:
        sys.exit(__doc__.strip())
    source, *tags = sys.argv[1:]
    for tag in tags:
        if git(source, "rev-parse", "--verify", "--quiet", f"{tag}^{{commit}}") is None:
            sys.exit(f"{source} has no tag {tag}: fetch its tags with `git fetch --tags`")
    is_loki = all(re.match(r"v\d", tag) for tag in tags)
    read, paths = (reference, REFERENCES) if is_loki else (values, [f"{chart}/values.yaml" for chart in CHARTS])
    texts = [first(source, tag, paths) for tag in tags]
    for tag, text in zip(tags, texts):
        if text is None:
            sys.exit(f"{tag} has none of {', '.join(paths)}: is {source} a clone of Loki or of its chart?")
    compare(f"{'Keys' if is_loki else 'Values'} from {tags[0]} to {tags[1]}:", *map(read, texts))
    if not is_loki:
        compare("What the chart refuses:", *(refusals(source, tag) for tag in tags))
        charts = [first(source, tag, [f"{chart}/Chart.yaml" for chart in CHARTS]) or "" for tag in tags]
        compare("What it runs:", *map(versions, charts))


if __name__ == "__main__":
    # `| head` is no error.
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    main()
