"""Settings of Sphinx for .ci/site. The pages are the Markdown files of the repository, as they are."""

import pathlib
import re

from pygments.lexers.special import TextLexer
from sphinx.application import Sphinx

project = "Venation"
html_title = project
html_theme = "furo"
html_show_copyright = False
html_copy_source = False
extensions = ["myst_parser", "sphinx.ext.githubpages"]
myst_heading_anchors = 4
highlight_language = "none"
include_patterns = ["*.md", "docs/**.md", ".github/*.md"]
exclude_patterns = ["target"]
root_doc = "README"


def toctree(option: str, entries: list[str]) -> str:
    return "\n".join(["\n```{toctree}", ":hidden:", option, "", *entries, "```\n"])


def add_navigation(app: Sphinx, page: str, source: list[str]) -> None:
    """Takes the navigation from the index of the manual. So the build fails if a page is missing there."""
    if page == root_doc:
        source[0] += toctree("", ["docs/README"])
        for section in pathlib.Path(app.srcdir, "docs/README.md").read_text().split("\n## ")[1:]:
            pages = [f"docs/{name}" for name in re.findall(r"]\((.*?)\.md\)", section)]
            source[0] += toctree(":caption: " + section.splitlines()[0], pages)
    elif re.fullmatch("docs/.*/README", page):
        folder = pathlib.Path(app.srcdir, page).parent
        files = sorted({*folder.glob("*.md"), *folder.glob("*/README.md")} - {folder / "README.md"})
        source[0] += toctree("", [str(file.relative_to(folder).with_suffix("")) for file in files])
    elif page.startswith(".github/"):
        source[0] = "---\norphan: true\n---\n" + source[0]


def add_index(app, error):
    index = f'<!DOCTYPE html><title>{project}</title><meta http-equiv="refresh" content="0; url={root_doc}.html">\n'
    pathlib.Path(app.outdir, "index.html").write_text(index)


def setup(app):
    app.add_lexer("hex", TextLexer)
    app.connect("source-read", add_navigation)
    app.connect("build-finished", add_index)
