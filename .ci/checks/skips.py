"""Compares the skipped tests in Surefire's reports with skips.toml. Arguments: the directories of the reports."""

import functools
import re
import subprocess
import sys
import tempfile
import tomllib
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from xml.etree import ElementTree

RULES = Path(__file__).with_suffix(".toml")


@dataclass(frozen=True)
class Rule:
    skips: list[str]
    reason: str
    unless: str = "false"

    def allows(self, skip: str) -> bool:
        return any(re.search(pattern, skip) for pattern in self.skips) and not succeeds(self.unless)


@functools.cache
def succeeds(command: str) -> bool:
    with tempfile.TemporaryDirectory() as directory:
        result = subprocess.run(["sh", "-c", command], cwd=directory, stdin=subprocess.DEVNULL, capture_output=True)
    return result.returncode == 0


def simple_name(name: str) -> str:
    """Removes the package, the parameters and the number of the invocation."""
    return re.split(r"[(\[]", name)[0].rpartition(".")[2]


def skips_of(report: Path) -> Iterator[str]:
    suite = ElementTree.parse(report).getroot()
    cases = suite.findall("testcase")
    if not cases:  # Surefire counts no skip for a disabled class with parameters
        yield f"{simple_name(suite.attrib['name'])}#: no test ran"
    for case in cases:
        skipped = case.find("skipped")
        if skipped is not None:
            message = (skipped.get("message") or skipped.text or "").strip().partition("\n")[0]
            message = re.sub(r".*Assumption failed: (skipped: )?", "", message)
            yield f"{simple_name(case.attrib['classname'])}#{simple_name(case.attrib['name'])}: {message}"


def main(directories: list[str]) -> int:
    rules = [Rule(**fields) for fields in tomllib.loads(RULES.read_text())["allowed"]]
    errors = []
    for directory in directories:
        reports = sorted(Path(directory).glob("TEST-*.xml"))
        if not reports:
            errors.append(f"{directory} has no report. Run: mvn verify -Pslow,dist")
        for skip in sorted({skip for report in reports for skip in skips_of(report)}):
            reason = next((rule.reason for rule in rules if rule.allows(skip)), None)
            if reason is None:
                errors.append(f"{skip}. Make this test run, or add it with a reason to .ci/checks/{RULES.name}")
            else:
                print(f"skips: accepted {skip.partition(':')[0].rstrip('#')}: {reason}", flush=True)
    for error in errors:
        print(f"skips: {error}", file=sys.stderr)
    return 1 if errors else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
