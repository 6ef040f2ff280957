# shellcheck shell=bash disable=SC2034
# A part of .ci/lint, which runs in the root of the repository. Downloads its tools on first use.
java=("${JAVA_HOME:?must name a JDK 25 or newer}/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC)
tools='target/tools/*'

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

fail() {
    echo "${0##*/}: $1" >&2
    exit 1
}

# Prints the files below the modules' folders `target` that match a pattern. Modules can be nested.
built() {
    git ls-files --cached --others --exclude-standard '*/pom.xml' ':!docs' | while read -r pom; do
        compgen -G "${pom%pom.xml}target/$1" || :
    done
}

if [ .ci/checks/tools.xml -nt target/tools/complete ] || [ pom.xml -nt target/tools/complete ]; then
    mapfile -t versions < <(sed -n 's/.*<\([a-z]*\.version\)>\(.*\)<.*/-D\1=\2/p' pom.xml)
    rm -rf target/tools
    mvn --quiet --batch-mode --file .ci/checks/tools.xml "${versions[@]}" dependency:copy-dependencies
    touch target/tools/complete
fi
