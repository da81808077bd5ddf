"""Hooks of MkDocs that turn the pages of docs/, which are written for GitHub, into a site."""

import logging
import posixpath
import re
from pathlib import Path

from mkdocs.structure.files import File
from mkdocs.utils import get_relative_url

ROOT = Path(__file__).resolve().parents[2]
INDEX = "README.md"
# scripts/docs downloads this library, which draws the diagrams.
MERMAID = "mermaid.min.js"
MERMAID_DIRECTORY = ROOT / ".build" / "mermaid"

SECTION = re.compile(r"(?P<level>#{2,3}) (?P<title>.+)")
LINK = re.compile(r"\[(?P<text>[^\[\]]*)\]\((?P<target>[^)\s]+)\)")
LINK_TARGET = re.compile(r"(?<=\]\()[^)\s]+(?=\))")
LIST_MARKER = re.compile(r"(-|\d+\.) ")
LIST_INDENT = 4
# The tutorials have marks for their test after the language of a block, as in "sh repeat". MkDocs accepts none.
MARKED_FENCE = re.compile(r"^(?P<fence> *```\w+) .+$", re.MULTILINE)

# A warning of this logger fails a strict build.
log = logging.getLogger("mkdocs.hooks")


def on_config(config):
    config["nav"] = navigation(Path(config["docs_dir"], INDEX).read_text(encoding="utf-8"), config)
    return config


def on_files(files, config):
    files.append(File(MERMAID, str(MERMAID_DIRECTORY), config["site_dir"], use_directory_urls=False))
    return files


def on_page_markdown(markdown, page, config, files):
    markdown = LINK_TARGET.sub(lambda target: site_link(target[0], page.file.src_uri, config), markdown)
    markdown = MARKED_FENCE.sub(r"\g<fence>", markdown)
    return indent_lists(markdown)


def on_page_content(html, page, config, files):
    if "<p>```" in html:
        log.warning("docs/%s has a block of code that MkDocs shows as text", page.file.src_uri)
    # Only the pages with a diagram load Mermaid, because it has some megabytes.
    if 'class="diagram"' not in html:
        return html
    library = get_relative_url(MERMAID, page.url)
    return html + f'<script src="{library}"></script><script>mermaid.run({{querySelector: ".diagram"}})</script>'


def navigation(index, config):
    """Returns a section for each heading of the index, with the pages that are linked below that heading."""
    sections = [{"Home": INDEX}]
    section = []
    entries = []  # The links above the first heading belong to no section.
    for line in index.splitlines():
        heading = SECTION.fullmatch(line)
        if not heading:
            entries.extend(navigation_entry(link, config) for link in LINK.finditer(line))
            continue
        entries = []
        if heading["level"] == "##":
            section = entries
            sections.append({heading["title"]: entries})
        else:
            section.append({heading["title"]: entries})
    return sections


def navigation_entry(link, config):
    """A page of the site has its own title, and a page on GitHub has the text of its link."""
    target = site_link(link["target"], INDEX, config)
    if "://" in target:
        return {link["text"]: target}
    return target


def site_link(target, page, config):
    """Returns the address on GitHub for a link that leaves docs/, and any other link unchanged."""
    path, separator, anchor = target.partition("#")
    if not path or ":" in path:
        return target
    path = posixpath.normpath(posixpath.join("docs", posixpath.dirname(page), path))
    if path.startswith("docs/"):
        return target
    if not (ROOT / path).exists():
        log.warning("docs/%s links to %s, which does not exist", page, path)
    view = "tree" if (ROOT / path).is_dir() else "blob"
    return f"{config['repo_url'].rstrip('/')}/{view}/main/{path}{separator}{anchor}"


def indent_lists(markdown):
    """Rewrites lists from GitHub's dialect, in which the blocks of an item are aligned with its text.

    MkDocs needs four blanks before such a block, and an empty line between it and the next item.
    """
    lines = []
    indent = 0  # This is the width of the present item's marker, or 0 outside of a list.
    item_has_blocks = False
    in_code = False
    for line in markdown.splitlines():
        marker = LIST_MARKER.match(line)
        if marker and not in_code:
            if item_has_blocks:
                lines.append("")
            indent = marker.end()
            item_has_blocks = False
        elif indent and line.startswith(" " * indent):
            item_has_blocks = item_has_blocks or lines[-1] == ""
            line = " " * LIST_INDENT + line[indent:]
        elif line:
            indent = 0
            item_has_blocks = False
        if line.lstrip().startswith("```"):
            in_code = not in_code
        lines.append(line)
    return "\n".join(lines)
