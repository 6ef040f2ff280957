"""Settings of Sphinx for .ci/site. The pages are the Markdown files of the repository, as they are."""

import pathlib

from pygments.lexers.special import TextLexer

project = "Venation"
html_title = project
html_theme = "furo"
html_show_copyright = False
html_copy_source = False
extensions = ["myst_parser", "sphinx.ext.githubpages"]
myst_heading_anchors = 4
highlight_language = "none"
include_patterns = ["*.md", "*/*.md", "*/tutorials/*.md"]
exclude_patterns = ["target"]
root_doc = "transport-aeron/tutorials/README"

# The navigation. The build fails if a page is missing here.
SECTIONS = {
    "I want to …": [f"transport-aeron/tutorials/{name}" for name in ["files", "streams", "link", "network", "benchmarks"]],
    "Use": [
        "README",
        "transport-aeron/README",
        "transport-aeron/LINK",
        "dataplane/SNAPSHOT",
        "dataplane/NETWORK",
        "dataplane/LEDGER",
    ],
    "Operate": [
        ".github/RELEASE",
        ".github/SECURITY",
        "tuning/MONITORING",
        "tuning/README",
        "bench/README",
        ".github/STABILITY",
        ".github/UPGRADE",
        "CHANGELOG",
    ],
    "Understand": [
        "dataplane/ARCHITECTURE",
        "dataplane/STORE",
        "dataplane/TREE",
        "dataplane/PROTOCOLS",
        "dataplane/CONSENSUS",
        "dataplane/FORMATS",
        "transport-aeron/WIRE",
        "dataplane/RULES",
        "hashing/README",
        "native/README",
        ".github/CONTRIBUTING",
        ".github/LONG-TESTS",
    ],
}


def add_navigation(app, page, source):
    if page == root_doc:
        for caption, pages in SECTIONS.items():
            entries = "\n".join("/" + name for name in pages)
            source[0] += f"\n```{{toctree}}\n:hidden:\n:caption: {caption}\n\n{entries}\n```\n"


def add_index(app, error):
    index = f'<!DOCTYPE html><title>{project}</title><meta http-equiv="refresh" content="0; url={root_doc}.html">\n'
    pathlib.Path(app.outdir, "index.html").write_text(index)


def setup(app):
    app.add_lexer("hex", TextLexer)
    app.connect("source-read", add_navigation)
    app.connect("build-finished", add_index)
