# shellcheck shell=bash disable=SC2154
# Prepares the machine for .ci/run and the nightly tests, and sets JAVA_HOME. The caller defines `fail` and the temporary directory `work`.

# Tools that some tests compare with; `mvn verify` passes without them.
packages=(clang libclang-rt-14-dev make gcc-aarch64-linux-gnu libc6-dev-arm64-cross qemu-user
          b3sum libdigest-sha3-perl shellcheck util-linux procps systemd mypy pyflakes3 iproute2 nftables conntrack rsync
          exfat-fuse exfatprogs bindfs rclone python3-sphinx python3-myst-parser furo kcat python3-kafka etcd-client haproxy openssl)
if command -v apt-get >/dev/null && [ "$(id -u)" = 0 ]; then
    export DEBIAN_FRONTEND=noninteractive
    apt-get update -qq
    apt-get install -y -qq --no-install-recommends "${packages[@]}" >/dev/null
    if ! command -v etcd >/dev/null; then # only unpacked, because the package would start a server
        (cd "$work" && apt-get download -qq -o APT::Sandbox::User=root etcd-server && dpkg-deb -x etcd-server_*.deb etcd)
        PATH=$PATH:$work/etcd/usr/bin
    fi
    if ! command -v promtool >/dev/null; then # the same
        (cd "$work" && apt-get download -qq -o APT::Sandbox::User=root prometheus && dpkg-deb -x prometheus_*.deb prometheus)
        PATH=$PATH:$work/prometheus/usr/bin
    fi
else
    echo "ci: not root on Debian, so these are taken as they are: ${packages[*]} promtool"
fi

# The build needs JDK 25, which need not be the default of the machine.
is_jdk_25() {
    [ -x "$1/bin/javac" ] && [ "$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release")" -ge 25 ]
}
for jdk in "${JAVA_HOME:-}" /usr/lib/jvm/* none; do
    is_jdk_25 "$jdk" 2>/dev/null && break
done
[ "$jdk" != none ] || fail "no JDK 25 or newer: install one (Debian: apt install openjdk-25-jdk, or https://adoptium.net)"
export JAVA_HOME=$jdk

# Waits until the launcher has created its cache in XDG_CACHE_HOME. LauncherTest checks the cache, so this gives up after three minutes.
await_cache() {
    for _ in $(seq 180); do
        [ -z "$(find "$XDG_CACHE_HOME" -name '*-files.aot')" ] || break
        sleep 1
    done
}
